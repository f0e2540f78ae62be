#include "actors/network/network.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/network/picture.hpp"
#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::network {
namespace {

struct repeat { // say `inform` again
  using local_only = void;
};
struct check { // look whether the kernel still has it
  using local_only = void;
};
enum class lane_id : std::uint8_t { rules, pods };
struct try_again {
  using local_only = void;
  lane_id which = lane_id::rules;
};
struct complete_rules { // try again what failed beside them
  using local_only = void;
};
struct answer_due {
  using local_only = void;
  std::pair<revision, std::uint64_t> asker;
};
using network_interface =
  network_actor::extend<proto::tell<repeat>, proto::tell<check>, proto::tell<try_again>,
                        proto::tell<answer_due>, proto::tell<complete_rules>>;

/// The work of one driver: one piece at a time, a pause after each failure.
struct lane {
  bool busy = false;   // at work, or in the pause
  bool due = false;    // the kernel's state is to be checked
  duration pause{};    // the last one; 0 after a success
  std::string failure; // of the last attempt
  std::uint64_t done = 0;
  std::vector<cause_id> causes; // of what came meanwhile
};
constexpr std::size_t most_causes = 32;

struct source {
  client::informer_actor from;
  revision told{};
};

/// At most one write of the annotation between two `repeat`s: the watch shows it a little later.
struct announcing {
  bool asking = false;
  bool asked = false;
  std::string failure; // of the last attempt
};

/// The masters that wait for the rules to show a revision of the EndpointSlices.
struct confirming {
  revision applied{};
  std::map<std::pair<revision, std::uint64_t>, kernel::promise<endpoint_sync::rules_applied>>
    askers;
  std::uint64_t asked = 0;
};

struct network_state {
  network_state() = default;
  network_dependencies with;
  std::unique_ptr<picture> known;
  source services;
  source slices;
  source nodes;
  lane rules;
  lane pods;
  announcing note;
  confirming confirms;
  bool completing = false; // `complete_rules` is on its way
  bool pods_ready = false;
  std::uint64_t healed = 0;
};
using pointer = kernel::self_ptr<network_interface, network_state>;

void work(pointer self, lane_id which);

lane& lane_of(pointer self, lane_id which) {
  return which == lane_id::rules ? self->state.rules : self->state.pods;
}

/// The message at hand is one of those that caused what is done next.
void remember_cause(lane& l) {
  if (l.causes.size() < most_causes)
    l.causes.push_back(kernel::trace::current_cause());
}

void begin(lane& l) {
  l.busy = true;
  l.due = false;
  for (auto c : std::exchange(l.causes, {}))
    kernel::trace::also_caused_by(c);
}

void show_problem(const network_state& s) {
  if (!s.with.problem)
    return;
  std::string out;
  if (!s.pods.failure.empty())
    out = "the pod network cannot be set up: " + s.pods.failure;
  if (!s.rules.failure.empty())
    out += (out.empty() ? "" : "; ") + ("Services cannot be set up: " + s.rules.failure);
  if (!s.note.failure.empty())
    out += (out.empty() ? "" : "; ") + ("the pod network cannot be announced: " + s.note.failure);
  s.with.problem->set(std::move(out));
}

api::request annotation_patch(const network_dependencies& with, const std::string& text) {
  nlohmann::json patch;
  patch["metadata"]["annotations"][netd::offer_annotation] =
    text.empty() ? nlohmann::json{} : nlohmann::json(text);
  api::request out;
  out.verb = api::verb::patch;
  out.version = "v1";
  out.resource = "nodes";
  out.name = with.node.node;
  out.from = with.as;
  out.options.field_manager = "network";
  out.patch = api::patch_type::merge;
  out.body = patch.dump();
  return out;
}

/// Empty: there is none.
std::string refusal_in(const result<client::called>& r) {
  if (!r)
    return r.error().message;
  const auto& said = r->answer;
  if (said.code >= 200 && said.code < 300)
    return {};
  const auto why =
    said.body && said.as == api::media::json ? api::peek_text(*said.body, {"message"}) : "";
  return why.empty() ? "the API answered " + std::to_string(said.code) : why;
}

void announce(pointer self) {
  auto& s = self->state;
  const auto wanted =
    s.with.drivers.announcement ? s.with.drivers.announcement->get() : std::nullopt;
  if (!wanted || !s.known->announced() || s.note.asking || s.note.asked)
    return;
  if (wanted == s.known->announced()) {
    if (!std::exchange(s.note.failure, {}).empty())
      show_problem(s);
    return;
  }
  s.note.asking = s.note.asked = true;
  self->ask(s.with.server, client::call{annotation_patch(s.with, *wanted)}, client::call_deadline)
    .then([self](const result<client::called>& r) {
      self->state.note.asking = false;
      self->state.note.failure = refusal_in(r);
      show_problem(self->state);
    });
}

void finish(pointer self, lane_id which, const result<void>& done) {
  auto& l = lane_of(self, which);
  l.failure = done ? std::string() : done.error().message;
  show_problem(self->state);
  if (done) {
    ++l.done;
    l.busy = false;
    l.pause = {};
    return work(self, which);
  }
  const auto& s = self->state;
  l.pause = l.pause == duration{} ? s.with.retry_first : std::min(l.pause * 2, s.with.retry_most);
  self->after(l.pause, try_again{which});
}

void confirm(confirming& c, revision applied) {
  c.applied = applied;
  while (!c.askers.empty() && c.askers.begin()->first.first <= applied)
    c.askers.extract(c.askers.begin()).mapped().answer(endpoint_sync::rules_applied{applied});
}

kernel::reply<endpoint_sync::rules_applied> await_applied(pointer self, revision wanted) {
  auto& c = self->state.confirms;
  if (wanted <= c.applied)
    return endpoint_sync::rules_applied{c.applied};
  const std::pair asker{wanted, ++c.asked};
  self->after(endpoint_sync::answer_within, answer_due{asker});
  return c.askers[asker] = self->promise<endpoint_sync::rules_applied>();
}

/// The kernel has the rules, but a health check's port is taken, say. That holds up no change.
void finish_in_part(pointer self, const failure& why) {
  auto& s = self->state;
  s.rules.failure = why.message;
  s.rules.busy = false;
  s.rules.pause = {};
  show_problem(s);
  if (!std::exchange(s.completing, true))
    self->after(s.with.retry_most, complete_rules{});
  work(self, lane_id::rules);
}

void work_on_rules(pointer self) {
  auto& s = self->state;
  if (!s.with.drivers.proxy || !s.known->rules_known())
    return;
  auto changes = std::make_shared<const netd::route_changes>(s.known->take_rules());
  for (const auto& objection : s.known->take_objections())
    if (s.with.report)
      s.with.report(objection);
  if (changes->empty() && !s.rules.due)
    return confirm(s.confirms, s.slices.told);
  bool verify = s.rules.due;
  begin(s.rules);
  kernel::run(
    *self, *s.with.pool,
    [proxy = s.with.drivers.proxy, changes, verify]() -> result<bool> {
      bool lost = verify && !proxy->verify();
      CHECK_RETURN(proxy->apply(*changes));
      return lost;
    },
    s.with.within)
    .then([self, changes, upto = s.slices.told](result<bool> healed) {
      auto& h = self->state;
      if (!healed && healed.error().reason == reason::conflict) {
        confirm(h.confirms, upto);
        return finish_in_part(self, healed.error());
      }
      if (!healed) {
        h.known->put_back(*changes);
        return finish(self, lane_id::rules, std::move(healed).error());
      }
      h.healed += *healed ? 1 : 0;
      confirm(h.confirms, upto);
      finish(self, lane_id::rules, {});
    });
}

void work_on_pods(pointer self) {
  auto& s = self->state;
  if (!s.with.drivers.pods || !s.known->nodes_known())
    return;
  auto changes = s.known->take_nodes();
  if (changes.empty() && !s.pods.due && s.pods.failure.empty())
    return;
  auto shared = std::make_shared<const netd::node_changes>(std::move(changes));
  begin(s.pods);
  kernel::run(
    *self, *s.with.pool, [pods = s.with.drivers.pods, shared] { return pods->apply(*shared); },
    s.with.within)
    .then([self, shared, has_subnet = s.known->has_subnet()](const result<void>& done) {
      if (done)
        self->state.pods_ready = has_subnet;
      else
        self->state.known->put_back(*shared);
      announce(self);
      finish(self, lane_id::pods, done);
    });
}

void work(pointer self, lane_id which) {
  auto& l = lane_of(self, which);
  if (l.busy)
    return;
  if (which == lane_id::rules)
    work_on_rules(self);
  else
    work_on_pods(self);
  l.causes.clear(); // whoever found nothing to do was nobody's cause
}

void take(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  using kind = picture::kind;
  auto note = [&](source& from, kind of, lane_id which) {
    from.told = news.upto;
    s.known->note(of, news.events, news.whole);
    if (auto& l = lane_of(self, which); l.busy)
      remember_cause(l);
    work(self, which);
  };
  if (news.resource == "services")
    note(s.services, kind::services, lane_id::rules);
  else if (news.resource == "endpointslices")
    note(s.slices, kind::slices, lane_id::rules);
  else if (news.resource == "nodes") {
    note(s.nodes, kind::nodes, lane_id::pods);
    work(self, lane_id::rules); // this node may be in another zone
    announce(self);
  }
}

void subscribe(pointer self) {
  auto& s = self->state;
  auto me = caf::actor_cast<client::informed_actor>(self);
  for (const auto* from : {&s.services, &s.slices, &s.nodes})
    self->tell(from->from, client::inform{me, from->told});
  self->after(client::inform_every, repeat{});
}

void check_kernel(pointer self) {
  auto& s = self->state;
  for (auto which : {lane_id::rules, lane_id::pods}) {
    lane_of(self, which).due = true;
    work(self, which);
  }
  self->after(s.with.sync, check{});
}

described describe_state(const network_state& s) {
  return {.rule_changes = s.rules.done,
          .pod_changes = s.pods.done,
          .healed = s.healed,
          .pods_ready = s.pods_ready,
          .rules_failure = s.rules.failure,
          .pods_failure = s.pods.failure};
}

network_interface::behavior_type behave(pointer self, network_dependencies with) {
  auto& s = self->state;
  s.with = std::move(with);
  s.known = std::make_unique<picture>(s.with.node, s.with.stand_in, s.with.own);
  if (s.with.drivers.proxy) {
    s.services.from = s.with.services;
    s.slices.from = s.with.slices;
  } else {
    s.confirms.applied = endpoint_sync::every_revision;
  }
  if (s.with.drivers.pods || s.with.drivers.proxy || s.with.drivers.announcement)
    s.nodes.from = s.with.nodes;
  subscribe(self);
  self->after(s.with.sync, check{});
  return {
    [self](const client::informed& m) { take(self, *m.what); },
    [self](const endpoint_sync::confirm_rules& m) { return await_applied(self, m.upto); },
    [self](const answer_due& m) {
      auto& c = self->state.confirms;
      if (auto due = c.askers.extract(m.asker))
        due.mapped().answer(endpoint_sync::rules_applied{c.applied});
    },
    [self](const describe&) -> kernel::reply<described> { return describe_state(self->state); },
    [self](const repeat&) {
      subscribe(self);
      self->state.note.asked = false;
      announce(self);
    },
    [self](const check&) { check_kernel(self); },
    [self](const complete_rules&) {
      self->state.completing = false;
      self->state.rules.due = true;
      work(self, lane_id::rules);
    },
    [self](const try_again& m) {
      lane_of(self, m.which).busy = false;
      work(self, m.which);
    },
  };
}

} // namespace

network_actor spawn_network(const kernel::place& at, network_dependencies with) {
  return kernel::spawn<network_interface, network_state>(at, behave, std::move(with));
}

} // namespace troupe::network
