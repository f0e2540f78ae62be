// Before a pod's containers are stopped: the wait until it has left the nodes' service rules, and
// for the requests that had reached it by then (docs/adr/0052).
#include "actors/kubelet/pod/worker_state.hpp"

#include <algorithm>

namespace troupe::kubelet::work {

struct departure {
  endpoint_sync::await_rules question;
  std::function<void()> then{};
  std::string missing = "a master"; // who has not confirmed; empty: all have
  std::size_t turn = 0;             // of the master that is asked
  std::size_t failures = 0;         // in a row
  duration heard{};                 // monotonic: the last answer, or the beginning
  bool released_master = false;     // was among them
  bool announced = false;
  bool over = false;
};

namespace {

constexpr duration between_rounds = 200ms;   // when no master answers
constexpr duration longest_drain = 1s;       // idle connections look like requests
constexpr duration first_drain_pause = 25ms; // then doubled: a look costs the kernel milliseconds
/// For a pod that its node ends. By then masters that have lost the node have taken its pods out.
constexpr duration longest_without_master = 2s;

/// Nothing: no rule leads to the pod.
std::optional<endpoint_sync::await_rules> question_about(const state& s) {
  if (!s.with->leaving.masters || !s.object || s.gone || s.removed || s.spec.is_static
      || (!s.spec.meta.deleted && !s.known.ended) || kill_waves(s.spec, s.seen).empty())
    return std::nullopt;
  const auto services = s.with->services->get().leading_to(s.spec.meta);
  if (!services)
    return std::nullopt;
  const auto pod = views::pod::from(*s.object);
  if (!pod || pod->ip.empty() || pod->ended() || (!pod->meta.deleted && !pod->ready()))
    return std::nullopt;
  return endpoint_sync::await_rules{{endpoint_sync::facts_of(*pod)}, true, *services};
}

void end_departure(pointer self) {
  auto& d = *self->state.leaving;
  if (std::exchange(d.over, true))
    return;
  if (!d.missing.empty())
    note(self, true, endpoint_sync::unconfirmed_reason,
         "The pod is stopped, but may still be in service rules: no confirmation from " + d.missing
           + " in time (endpointSyncLimit, and at most half of the grace period)");
  else if (d.announced)
    note(self, false, endpoint_sync::confirmed_reason, "The pod has left the nodes' service rules");
  std::exchange(d.then, nullptr)();
}

void drain(pointer self, duration until, duration rest = first_drain_pause) {
  const auto& s = self->state;
  const auto waves = kill_waves(s.spec, s.seen);
  const auto left = until - self->monotonic();
  if (s.leaving->over || !s.with->leaving.has_clients || waves.empty() || left <= 0s)
    return end_departure(self);
  auto job = [look = s.with->leaving.has_clients, group = cgroup_of(s.spec, *s.with->node),
              id = waves.front().front()]() -> result<bool> { return look(group, id); };
  kernel::run(*self, *s.with->probes, std::move(job), left)
    .then([self, until, rest](const result<bool>& some) {
      if (some && *some)
        self->after(std::clamp<duration>(until - self->monotonic(), 0s, rest),
                    resumed{[self, until, rest] { drain(self, until, 2 * rest); }});
      else
        end_departure(self);
    });
}

void ask_master(pointer self);

void take_progress(pointer self, const result<endpoint_sync::rules_progress>& r,
                   std::size_t masters) {
  auto& d = *self->state.leaving;
  if (d.over)
    return;
  if (r && r->done) {
    d.missing = r->missing;
    self->state.with->leaving.turn->set(d.turn);
    return r->needless ? end_departure(self) : drain(self, self->monotonic() + longest_drain);
  }
  ++d.turn; // this one may be cut off from the store, or from a node
  d.failures = r ? 0 : d.failures + 1;
  d.released_master = !r && (d.released_master || r.error().reason == reason::not_found);
  if (r) {
    d.missing = r->missing;
    d.heard = self->monotonic();
  }
  const bool none_answers = d.failures >= masters;
  if (none_answers && d.released_master) {
    d.missing.clear();
    d.announced = false;
    return end_departure(self);
  }
  if (none_answers && !self->state.spec.meta.deleted
      && self->monotonic() - d.heard >= longest_without_master)
    return end_departure(self);
  if ((r || none_answers) && !std::exchange(d.announced, true))
    note(self, false, endpoint_sync::waiting_reason,
         "The pod is stopped once it has left the nodes' service rules: waiting for " + d.missing);
  if (!none_answers)
    return ask_master(self);
  d.failures = 0;
  self->after(between_rounds, resumed{[self] { ask_master(self); }});
}

void ask_master(pointer self) {
  const auto& d = *self->state.leaving;
  if (d.over)
    return;
  const auto all = self->state.with->leaving.masters();
  self
    ->ask(all.empty() ? endpoint_sync::sync_actor{} : all[d.turn % all.size()], d.question,
          2 * endpoint_sync::answer_within)
    .then([self, count = all.size()](const result<endpoint_sync::rules_progress>& r) {
      take_progress(self, r, count);
    });
}

} // namespace

void leave_rules(pointer self, duration grace, std::function<void()> then) {
  auto& s = self->state;
  const auto limit = std::min(s.with->leaving.limit, grace / 2);
  if (!s.leaving && limit > 0s)
    if (auto question = question_about(s)) {
      s.leaving = std::make_shared<departure>(departure{.question = std::move(*question),
                                                        .turn = s.with->leaving.turn->get(),
                                                        .heard = self->monotonic()});
      ask_master(self);
    }
  if (!s.leaving || s.leaving->over)
    return then();
  s.leaving->then = unless_outdated(self, std::move(then));
  self->after(limit, resumed{[self] { end_departure(self); }}); // the soonest counts
}

} // namespace troupe::kubelet::work
