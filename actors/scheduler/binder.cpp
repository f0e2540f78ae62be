#include "actors/controllers/disrupted.hpp"
#include "actors/controllers/shell/outbox.hpp"
#include "actors/controllers/volumes/kinds.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/scheduler/scheduler.hpp"

#include <nlohmann/json.hpp>

namespace troupe::scheduler {
namespace {

using nlohmann::json;
namespace of = control::of;

constexpr duration decide_deadline = 10s;
constexpr duration retry_after = 100ms;
constexpr duration events_gather = 50ms;       // so that they share syncs, and not with a binding
constexpr std::size_t requests_at_once = 128;  // of one namespace
constexpr std::size_t counted_events = 4096;
constexpr std::size_t waiting_events = 10'000;
constexpr std::size_t most_refused = 10'000;   // remembered; beyond it all are forgotten

struct binder_state {
  binder_state() : random(0) {}
  binder_settings with;
  control::outbox out;
  std::size_t under_way = 0;
  bool asking = false;
  bool lost = false; // an answer, with pods that the scheduler now takes for bound
  random_source random;
  std::vector<std::pair<control::emit, cause_id>> said; // Events that gather
  std::map<std::string, std::string> refused; // what the pod's status says already, by uid
};
using binder_pointer = kernel::self_ptr<binder_actor, binder_state>;

void ask_for_more(binder_pointer self);
void start(binder_pointer self);

/// `bytes`: of the pod that it changes.
void send(binder_pointer self, const control::action& a, std::size_t bytes,
          control::outbox::listener then) {
  self->state.out.send(*control::request_of(a), bytes, std::move(then));
}

control::target pod_of(const pod_ref& p) {
  return {.of = of::pods, .ns = p.ns, .name = p.name, .uid = p.uid};
}

// -- events -------------------------------------------------------------------------

void tell_events(binder_pointer self) {
  auto& s = self->state;
  for (const auto& [e, cause] : std::exchange(s.said, {})) {
    const kernel::trace::scope caused{cause};
    s.out.record(e, s.random);
  }
}

void say(binder_pointer self, const pod_ref& p, control::emit::kind what, std::string why,
         std::string message) {
  auto& s = self->state;
  if (s.said.empty())
    self->after(events_gather, proceed{});
  s.said.emplace_back(control::emit{.about = pod_of(p),
                                    .api_version = "v1",
                                    .object_kind = "Pod",
                                    .what = what,
                                    .reason = std::move(why),
                                    .message = std::move(message)},
                      kernel::trace::current_cause());
}

// -- performing -------------------------------------------------------------------

void bind(binder_pointer self, const decision& d) {
  auto& s = self->state;
  json body{{"apiVersion", "v1"},
            {"kind", "Binding"},
            {"metadata", {{"name", d.pod.name}, {"namespace", d.pod.ns}, {"uid", d.pod.uid}}},
            {"target", {{"apiVersion", "v1"}, {"kind", "Node"}, {"name", d.node}}}};
  control::create order{.of = of::pods,
                        .ns = d.pod.ns,
                        .name = d.pod.name,
                        .body = body.dump(),
                        .subresource = "binding"};
  ++s.under_way;
  send(
    self, order, d.pod.bytes, [self, pod = d.pod, node = d.node](const result<client::called>& r) {
      auto& h = self->state;
      --h.under_way;
      auto failed = r ? control::failure_of(r->answer) : std::optional{r.error()};
      if (failed)
        self->tell(h.with.scheduler, unbound{{pod.uid}});
      else
        say(self, pod, control::emit::kind::normal, "Scheduled",
            "Successfully assigned " + pod.ns + "/" + pod.name + " to " + node);
      h.refused.erase(pod.uid);
      ask_for_more(self);
    });
}

control::patch patch_for(const volume_order& order, const std::string& node) {
  if (order.volume)
    return {.at = control::exactly(persistent::volumes, order.volume->meta),
            .body = views::holder_patch(*order.volume, order.claim)};
  json body;
  body["metadata"]["annotations"][views::storage_note::selected_node] = node;
  return {.at = control::exactly(persistent::claims, order.claim), .body = body.dump()};
}

/// The scheduler sees by itself when the claims are bound.
void ask_for_volumes(binder_pointer self, const decision& d,
                     const std::vector<volume_order>& orders) {
  auto& s = self->state;
  for (const auto& order : orders) {
    ++s.under_way;
    send(self, patch_for(order, d.node), 0,
         [self, uid = d.pod.uid](const result<client::called>& r) {
           --self->state.under_way;
           if (!r || control::failure_of(r->answer))
             self->tell(self->state.with.scheduler, unbound{{uid}});
           ask_for_more(self);
         });
  }
}

/// `then`: whatever became of it.
void perform_only(binder_pointer self, const pod_ref& p, const control::action& a,
                  const std::function<void()>& then = {}) {
  ++self->state.under_way;
  send(self, a, p.bytes, [self, then](const result<client::called>&) {
    --self->state.under_way;
    if (then)
      then();
    ask_for_more(self);
  });
}

/// Says in the pod's status why it waits, once for each reason.
void tell_status(binder_pointer self, const decision& d) {
  auto& s = self->state;
  if (s.refused.size() >= most_refused)
    s.refused.clear();
  auto [known, fresh] = s.refused.try_emplace(d.pod.uid);
  if (known->second == d.message && d.nominated.empty())
    return;
  known->second = d.message;
  json condition{{"type", "PodScheduled"},
                 {"status", "False"},
                 {"reason", "Unschedulable"},
                 {"message", d.message}};
  if (fresh)
    condition["lastTransitionTime"] = api::format_time(self->now());
  json status{{"conditions", json::array({std::move(condition)})}};
  if (!d.nominated.empty())
    status["nominatedNodeName"] = d.nominated;
  perform_only(self, d.pod,
               control::patch{.at = pod_of(d.pod),
                              .body = json{{"status", std::move(status)}}.dump(),
                              .subresource = "status",
                              .how = api::patch_type::strategic});
}

/// No node is kept for it any more.
void forget_nomination(binder_pointer self, const pod_ref& p) {
  perform_only(self, p,
               control::patch{.at = pod_of(p),
                              .body = json{{"status", {{"nominatedNodeName", nullptr}}}}.dump(),
                              .subresource = "status",
                              .how = api::patch_type::strategic});
}

/// It has to wait; others may have to make room.
void refuse(binder_pointer self, const decision& d) {
  tell_status(self, d);
  for (const auto& v : d.victims) {
    perform_only(self, v,
                 control::disrupted(pod_of(v), "PreemptionByScheduler",
                                    self->state.with.name
                                      + ": preempting to accommodate a higher priority pod",
                                    self->now()),
                 [self, v] { perform_only(self, v, control::remove{.at = pod_of(v)}); });
    say(self, v, control::emit::kind::normal, "Preempted",
        "Preempted by pod " + d.pod.uid + " on node " + d.nominated);
  }
  say(self, d.pod, control::emit::kind::warning, "FailedScheduling", d.message);
}

void ask_for_more(binder_pointer self) {
  auto& s = self->state;
  if (s.asking || s.under_way + s.with.batch > s.with.binds_at_once || !self->fence())
    return;
  if (s.lost) { // it is to forget them, but not those that are still being bound
    if (s.under_way == 0)
      start(self);
    return;
  }
  s.asking = true;
  self->ask(s.with.scheduler, decide{s.with.batch}, decide_deadline)
    .then([self](const result<decided>& r) {
      self->state.asking = false;
      if (!r) {
        self->state.lost = true;
        self->after(retry_after, proceed{});
        return;
      }
      for (const auto& e : r->events)
        self->state.out.record(e, self->state.random);
      for (const auto& d : r->all) {
        if (d.volumes_first)
          ask_for_volumes(self, d, *d.volumes_first);
        else
          d.node.empty() ? refuse(self, d) : bind(self, d);
        for (const auto& p : d.lapsed)
          forget_nomination(self, p);
      }
      ask_for_more(self);
    });
}

void start(binder_pointer self) {
  self->state.asking = true;
  self->ask(self->state.with.scheduler, begin{}, decide_deadline)
    .then([self](const result<kernel::done>& r) {
      self->state.asking = false;
      self->state.lost = !r;
      if (r)
        ask_for_more(self);
      else
        self->after(retry_after, proceed{});
    });
}

binder_actor::behavior_type behave_binder(binder_pointer self, binder_settings with) {
  self->state.with = std::move(with);
  self->state.random = self->process().random("scheduler/events");
  const auto& as = self->state.with;
  self->state.out.open(*self, {.api = as.api,
                               .user = as.user,
                               .component = as.name,
                               .at_once = requests_at_once,
                               .waiting_events = waiting_events,
                               .counted_events = counted_events});
  start(self);
  return {[self](const proceed&) {
    tell_events(self);
    ask_for_more(self);
  }};
}

} // namespace

binder_actor spawn_binder(const kernel::place& at, binder_settings with) {
  return kernel::spawn<binder_actor, binder_state>(at, behave_binder, std::move(with));
}

} // namespace troupe::scheduler
