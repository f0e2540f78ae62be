#include "actors/kubelet/node/gauge.hpp"

#include "actors/client/steady.hpp"
#include "actors/kubelet/node/pressure.hpp"

namespace troupe::kubelet {

namespace {

constexpr duration gauge_deadline = 10s;
constexpr duration look_under_pressure = 1s; // the kernel's killer does not wait either
constexpr duration leaves_within = 30s;      // after its grace; then the next one goes too

struct gauge_state {
  gauge_state() = default;
  agent_settings with;
  reporter_actor reporter;
  pressure_watch watch;
  std::map<std::string, instant> leaving; // by uid: until when it is waited for
};
using gauge_ptr = kernel::self_ptr<gauge_actor, gauge_state>;

/// One pod at a time. While it is leaving only itself is named again, maybe with less grace.
void evict_one(gauge_ptr self, const shortage& lack, const found_pods& found,
               const std::vector<runtime::usage>& used) {
  auto& leaving = self->state.leaving;
  std::set<std::string> running;
  for (const auto& one : used)
    if (one.memory_working_set > 0)
      running.insert(one.pod_uid);
  if (std::erase_if(leaving, [&](const auto& one) { return !running.contains(one.first); }) > 0)
    return; // the shortage may have been measured before it left
  auto now = client::steady(self);
  auto awaited = std::ranges::find_if(leaving, [&](const auto& one) { return one.second > now; });
  std::vector<pod> pods;
  for (const auto& one : found.all) {
    const auto& uid = one->meta.uid;
    if (awaited != leaving.end() ? uid != awaited->first
                                 : !running.contains(uid) || leaving.contains(uid))
      continue;
    if (auto read = read_pod(*one))
      pods.push_back(std::move(*read));
  }
  if (auto next = plan_eviction(lack, pods, used)) {
    leaving.try_emplace(next->uid, now + next->grace + leaves_within);
    self->tell(self->state.with.manager,
               evict_pod{next->uid, {"Evicted", next->message, next->grace, next->disrupts}});
  }
}

void relieve(gauge_ptr self, const shortage& lack) {
  self->ask(self->state.with.engine, engine::ask_usage{}, gauge_deadline)
    .then([self, lack](const result<engine::usages>& used) {
      self->ask(self->state.with.manager, find_pods{}, gauge_deadline)
        .then([self, lack, used](const result<found_pods>& found) {
          if (used && found)
            evict_one(self, lack, *found, used->all);
          self->after(std::min(self->state.with.update, look_under_pressure), gauge_tick{});
        });
    });
}

void weigh(gauge_ptr self, const result<runtime::machine_facts>& machine) {
  auto& s = self->state;
  if (machine) {
    auto now = s.watch.see(s.with.node, *machine, client::steady(self));
    if (now != s.with.boards->pressed.get()) {
      s.with.boards->pressed.set(now);
      self->tell(s.reporter, node_changed{});
    }
    if (auto lack = shortage_of({scarce::memory}, s.with.node, *machine, now))
      return relieve(self, *lack);
  }
  self->after(s.with.update, gauge_tick{});
}

gauge_actor::behavior_type gauge(gauge_ptr self, const agent_settings& with,
                                 const reporter_actor& reporter) {
  self->state.with = with;
  self->state.reporter = reporter;
  self->after(0ns, gauge_tick{});
  return {[self](const gauge_tick&) {
    auto job = [machine = self->state.with.host] { return machine->facts(); };
    kernel::run(*self, *self->state.with.files, job, gauge_deadline)
      .then([self](const result<runtime::machine_facts>& r) { weigh(self, r); });
  }};
}

} // namespace

gauge_actor spawn_gauge(const kernel::place& at, agent_settings with, reporter_actor reporter) {
  return kernel::spawn<gauge_actor, gauge_state>(at, gauge, std::move(with), std::move(reporter));
}

} // namespace troupe::kubelet
