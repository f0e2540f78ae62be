#include "actors/kubelet/node/agent.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kernel/urgency.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

constexpr auto facts_deadline = 5s;
constexpr auto runtime_deadline = 5s;
constexpr auto lease_deadline = 5s;
constexpr auto runtime_starts_within = 20s;
constexpr unsigned looks_per_read = 6;  // of the Node, while nothing suggests that it has changed
constexpr unsigned reads_after_gap = 4; // the masters may still be about to mark it

struct agent_state {
  agent_state() = default;
  agent_settings with;
  api::user user;
  node_reading reading;
  random_source random{0};
  bool registered = false;
  bool lease_there = false;
  bool was_ready = false;
  bool ready_now = false;
  std::string uid;
  std::string sent; // the status that the API took
  instant report_at{}; // when it is sent again though nothing has changed
  std::optional<revision> seen;      // of the Node; nothing: the next read is linearizable
  std::optional<std::size_t> agreed; // hash of a Node that says all that `reading` does
  duration started{}; // monotonic
  std::optional<std::pair<duration, instant>> renewed; // when the last good renewal was sent
  unsigned wary = 0;                                   // looks that read the Node in any case
  unsigned unread = 0;                                 // looks since the last read
  std::uint64_t looks = 0;
  bool looking = false;
  bool outdated = false; // by news that came during this look
};
using pointer = kernel::self_ptr<agent_actor, agent_state>;

bool is_unfit(const node_reading& r) { return r.checked && r.checked->unfit; }

template <class T> void note_reading(agent_state& s, T& part, T now) {
  if (part != now)
    s.agreed.reset();
  part = std::move(now);
}

bool report_due(pointer self) { return self->now() >= self->state.report_at; }

/// After a change it comes sooner, by chance: nodes that began together do not report together.
void plan_report(pointer self, bool changed) {
  auto& s = self->state;
  auto half = static_cast<std::uint64_t>(s.with.report.count() / 2) + 1;
  auto sooner = changed ? static_cast<std::int64_t>(s.random.below(half)) : 0;
  s.report_at = self->now() + s.with.report - duration{sooner};
}

void next_look(pointer self) {
  auto& s = self->state;
  s.looking = false;
  const auto unfit = s.registered && is_unfit(s.reading); // that may last
  self->after((s.was_ready || unfit) && !s.outdated ? s.with.update : s.with.hurry, agent_tick{s.looks});
}

json parsed(std::string_view text) {
  auto out = json::parse(text, nullptr, false);
  return out.is_discarded() ? json(nullptr) : out;
}

json status_in(std::string_view body) {
  auto raw = api::peek_raw(body, {"status"});
  return raw ? parsed(*raw) : json(nullptr);
}

/// A restarted node's runtime needs a moment. A Node that is Ready stays so meanwhile.
bool awaits_runtime(pointer self, const json& before) {
  const auto& s = self->state;
  return !s.was_ready && says_ready(before) && !s.reading.shuts_down && !is_unfit(s.reading)
         && self->monotonic() - s.started < runtime_starts_within;
}

/// `node`: the hash of the Node that `sent` is from, if it was read just now.
void report(pointer self, std::optional<std::size_t> node = {}) {
  auto& s = self->state;
  auto before = parsed(s.sent);
  auto status = node_status(s.with.node, s.reading, before, self->now());
  auto ready = says_ready(status);
  auto same = !differs(before, status);
  s.agreed = same ? node : std::nullopt;
  if ((same && !report_due(self)) || (!ready && awaits_runtime(self, before)))
    return next_look(self);
  json body = {{"status", std::move(status)}};
  auto request = patch_request(s.user, {"", "nodes", {}, s.with.node.name}, "status", body.dump());
  self->ask(s.with.api, client::call{std::move(request)}, client::call_deadline)
    .then([self, ready, same](const result<client::called>& r) {
      auto& state = self->state;
      auto why = r ? failure_in(r->answer) : std::optional(r.error());
      if (!why && r->answer.body) {
        state.sent = status_in(*r->answer.body).dump();
        plan_report(self, !same);
        state.seen = r->answer.version;
        state.was_ready = state.was_ready || ready;
        if (ready != state.ready_now)
          self->tell(state.with.recorder,
                     happened{"Node",
                              {},
                              state.with.node.name,
                              state.uid,
                              {},
                              !ready,
                              ready ? "NodeReady" : "NodeNotReady",
                              "Node " + state.with.node.name
                                + " status is now: " + (ready ? "NodeReady" : "NodeNotReady")});
        state.ready_now = ready;
      } else if (why && why->reason == reason::not_found) {
        state.registered = false; // somebody deleted the node: it comes back
      }
      next_look(self);
    });
}

/// A little less than `period`: nodes that began together do not stay together.
duration spread(pointer self, duration period) {
  auto slack = static_cast<std::uint64_t>(period.count() / 20) + 1;
  return period - duration(static_cast<std::int64_t>(self->state.random.below(slack)));
}

/// Keeps what the API knows of the node; true when it is there.
bool keep(pointer self, const result<client::called>& r) {
  auto& s = self->state;
  if (!r || failure_in(r->answer) || !r->answer.body)
    return false;
  s.registered = true;
  s.uid = api::peek_text(*r->answer.body, {"metadata", "uid"});
  s.sent = status_in(*r->answer.body).dump();
  s.report_at = {};
  return true;
}

void create_node(pointer self) {
  auto& s = self->state;
  auto node = new_node(s.with.node, s.reading.machine);
  if (s.with.boards->cordoned.get())
    node["spec"]["unschedulable"] = true;
  auto body = node.dump();
  self
    ->ask(s.with.api, client::call{create_request(s.user, {"", "nodes", {}, {}}, std::move(body))},
          client::call_deadline)
    .then([self](const result<client::called>& r) {
      if (keep(self, r)) {
        self->tell(self->state.with.recorder, happened{"Node",
                                                       {},
                                                       self->state.with.node.name,
                                                       self->state.uid,
                                                       {},
                                                       false,
                                                       "Starting",
                                                       "Starting kubelet."});
        report(self);
      } else {
        next_look(self);
      }
    });
}

void register_node(pointer self) {
  auto& s = self->state;
  self
    ->ask(s.with.api, client::call{get_request(s.user, {"", "nodes", {}, s.with.node.name})},
          client::call_deadline)
    .then([self](const result<client::called>& r) {
      if (keep(self, r))
        return report(self);
      auto why = r ? failure_in(r->answer) : std::optional(r.error());
      if (why && why->reason == reason::not_found)
        create_node(self);
      else
        next_look(self);
    });
}

/// What the API has may be another's: the node controller marks a node Unknown that was quiet, and
/// only its kubelet knows better. So the status is compared with the API, not with what was sent.
/// Any master answers that by itself, with nothing older than was seen.
void look_at_api(pointer self) {
  auto& s = self->state;
  auto get = get_request(s.user, {"", "nodes", {}, s.with.node.name});
  get.options.version = std::exchange(s.seen, std::nullopt);
  self->ask(s.with.api, client::call{std::move(get)}, client::call_deadline)
    .then([self](const result<client::called>& r) {
      auto why = r ? failure_in(r->answer) : std::optional(r.error());
      if (why && why->reason == reason::not_found) {
        self->state.registered = false; // somebody deleted the node: it comes back
        return create_node(self);
      }
      if (why || !r->answer.body)
        return report(self);
      self->state.seen = r->answer.version;
      auto node = std::hash<std::string_view>{}(*r->answer.body);
      if (self->state.agreed == node && !report_due(self))
        return next_look(self);
      self->state.sent = status_in(*r->answer.body).dump();
      report(self, node);
    });
}

/// Whether the status to tell is not the one that the API had when it was last asked.
bool has_news(pointer self) {
  const auto& s = self->state;
  if (s.agreed)
    return false;
  auto before = parsed(s.sent);
  return differs(before, node_status(s.with.node, s.reading, before, self->now()));
}

bool needs_read(pointer self) {
  auto& s = self->state;
  if (s.wary > 0) {
    --s.wary;
    s.unread = static_cast<unsigned>(s.random.below(looks_per_read)); // not all nodes together
    return true;
  }
  s.unread = (s.unread + 1) % looks_per_read;
  return s.unread == 0 || !s.seen || s.with.watched->get() > *s.seen || report_due(self)
         || has_news(self);
}

void looked(pointer self) {
  if (!self->state.registered)
    register_node(self);
  else if (needs_read(self))
    look_at_api(self);
  else
    next_look(self);
}

void look_at_images(pointer self) {
  self->ask(self->state.with.engine, engine::list_images{}, runtime_deadline)
    .then([self](result<engine::images> r) {
      if (r)
        note_reading(self->state, self->state.reading.images, std::move(r->all));
      looked(self);
    });
}

void look_at_runtime(pointer self) {
  self->ask(self->state.with.engine, engine::ask_health{}, runtime_deadline)
    .then([self](result<engine::health> r) {
      auto& reading = self->state.reading;
      note_reading(self->state, reading.problem, r ? std::string() : r.error().message);
      if (!r)
        return looked(self);
      note_reading(self->state, reading.health, std::move(r->is));
      note_reading(self->state, reading.runtime.name, std::move(r->runtime.name));
      note_reading(self->state, reading.runtime.version, std::move(r->runtime.version));
      look_at_images(self);
    });
}

void look(pointer self) {
  auto& s = self->state;
  s.outdated = std::exchange(s.looking, true);
  if (s.outdated)
    return;
  ++s.looks;
  if (const auto& network = self->state.with.network)
    note_reading(s, s.reading.network, network->get());
  note_reading(s, s.reading.pressed, s.with.boards->pressed.get());
  note_reading(s, s.reading.shuts_down, s.with.boards->shuts_down.get());
  note_reading(s, s.reading.devices, s.with.boards->devices.get());
  s.reading.checked = s.with.boards->checked.get();
  if (s.reading.checked) // a real machine, whose facts change all the time
    s.agreed.reset();
  auto machine = self->state.with.host;
  kernel::run(
    *self, *self->state.with.files, [machine] { return machine->facts(); }, facts_deadline)
    .then([self](result<runtime::machine_facts> r) {
      if (r) {
        note_reading(self->state, self->state.reading.machine, std::move(*r));
        self->state.with.boards->allocatable.set(
          allocatable_of(self->state.with.node, self->state.reading.machine));
      }
      look_at_runtime(self);
    });
}

void renew_after(pointer self, duration wait) {
  const kernel::urgently first;
  self->after(std::max(wait, duration{}), lease_tick{});
}

/// The masters mark a node whose lease had a gap, and delete the lease with its Node. The monotonic
/// clock stands still while a machine is suspended, so both clocks count.
void note_renewal(pointer self, bool good, std::pair<duration, instant> sent) {
  auto& s = self->state;
  auto before = std::exchange(s.renewed, good ? std::optional{sent} : std::nullopt);
  if (!good || !before
      || std::max<duration>(self->monotonic() - before->first, self->now() - before->second)
           > 2 * s.with.update)
    s.wary = reads_after_gap;
}

void renew(pointer self) {
  auto& s = self->state;
  auto lease = new_lease(s.with.node, s.uid, s.with.lease_duration, self->now());
  about what{"coordination.k8s.io", "leases", "kube-node-lease", s.with.node.name};
  api::request request;
  if (s.lease_there) {
    json body = {{"spec", lease["spec"]}};
    request = patch_request(s.user, what, {}, body.dump());
  } else {
    request = create_request(s.user, what, lease.dump());
  }
  const kernel::urgently first;
  self->ask(s.with.api, client::call{std::move(request)}, lease_deadline)
    .then([self, began = self->monotonic(), at = self->now()](const result<client::called>& r) {
      auto& state = self->state;
      auto why = r ? failure_in(r->answer) : std::optional(r.error());
      note_renewal(self, !why, {began, at});
      auto exists = why && why->reason == reason::already_exists;
      if (!why || exists)
        state.lease_there = true;
      else if (why->reason == reason::not_found)
        state.lease_there = false;
      // A renewal that failed is tried again soon; the masters wait for several of them.
      auto wait = exists ? duration(0)
                  : why  ? std::min<duration>(1s, state.with.update)
                         : spread(self, state.with.update) - (self->monotonic() - began);
      renew_after(self, wait);
    });
}

agent_actor::behavior_type agent(pointer self, const agent_settings& with) {
  self->state.with = with;
  self->state.started = self->monotonic();
  self->state.user = node_user(with.node.name);
  self->state.random = self->process().random("kubelet/node");
  self->after(0ns, agent_tick{});
  self->after(0ns, lease_tick{});
  return {
    [self](const agent_tick& m) {
      if (m.number == self->state.looks)
        look(self);
    },
    [self](const node_changed&) { look(self); },
    [self](const lease_tick&) {
      if (self->state.registered)
        renew(self);
      else
        self->after(self->state.with.hurry, lease_tick{});
    },
  };
}

} // namespace

agent_actor spawn_agent(const kernel::place& at, agent_settings with) {
  return kernel::spawn<agent_actor, agent_state>(at, agent, std::move(with));
}

} // namespace troupe::kubelet
