#include "actors/kubelet/relief/shutdown.hpp"

#include "actors/client/steady.hpp"
#include "config/api/views/scheduling.hpp"
#include "runtime/host/systemd.hpp"

#include <iostream>

namespace troupe::kubelet::relief {

struct listen_again {
  using local_only = void;
};

namespace {

constexpr duration listen_for = 1s; // the program's end waits for it
constexpr duration step_every = 100ms;
constexpr duration step_within = 2s;
constexpr duration bus_within = 2min;

struct shutdown_settings {
  std::string node;
  stages grace;
  manager_actor manager;
  engine::engine_actor engine;
  recorder_actor recorder;
  reporter_actor reporter;
  std::shared_ptr<node_boards> boards;
  std::shared_ptr<kernel::blocking_pool> thread;
  std::shared_ptr<runtime::shutdown_lock> lock; // outlives an incarnation
};

struct shutdown_state {
  shutdown_state() = default;
  shutdown_settings with;
  std::optional<closing> under_way;
  bool over = false;
  std::string warned;
};
using shutdown_actor = caf::typed_actor<proto::tell<listen_again>>;
using shutdown_ptr = kernel::self_ptr<shutdown_actor, shutdown_state>;

void announce(shutdown_ptr self, bool warning, const char* why, const std::string& text) {
  const auto& with = self->state.with;
  std::cerr << "troupe: " + text + "\n";
  self->tell(with.recorder, happened{"Node", {}, with.node, with.node, {}, warning, why, text});
}

void warn_once(shutdown_ptr self, const std::string& text) {
  if (std::exchange(self->state.warned, text) != text && !text.empty())
    announce(self, true, "ShutdownNotDelayed", text);
}

/// While the runtime does not answer, all count as running.
std::vector<resident> residents_of(const found_pods& pods, const result<engine::listed>& there) {
  std::set<std::string> running;
  if (there) {
    for (const auto& c : there->all.containers)
      if (c.state == runtime::container_state::running)
        running.insert(c.pod_uid);
    for (const auto& sandbox : there->all.sandboxes) // its last status waits for that
      if (sandbox.state == runtime::sandbox_state::ready)
        running.insert(sandbox.pod.uid);
  }
  std::vector<resident> out;
  for (const auto& one : pods.all)
    if (auto p = views::pod_demand::from(*one); p && !p->ended)
      out.push_back({p->meta.uid, p->priority, !there || running.contains(p->meta.uid)});
  return out;
}

void end_pods(shutdown_ptr self, const result<engine::listed>& there) {
  self->ask(self->state.with.manager, find_pods{}, step_within)
    .then([self, there](const result<found_pods>& pods) {
      auto& s = self->state;
      self->after(0s, listen_again{});
      if (!pods || !s.under_way)
        return;
      auto next = s.under_way->step(residents_of(*pods, there), client::steady(self));
      constexpr auto why = "Pod was terminated in response to imminent node shutdown.";
      for (const auto& [uid, grace] : next.end)
        self->tell(s.with.manager, evict_pod{uid, {"Terminated", why, grace, true}});
      s.over = next.over;
    });
}

void follow_logind(shutdown_ptr self, const runtime::shutdown_lock::news& now) {
  auto& s = self->state;
  auto wanted = total_of(s.with.grace);
  auto seconds = std::to_string(std::chrono::ceil<std::chrono::seconds>(wanted).count());
  warn_once(self, now.delay >= wanted ? ""
                                      : "a shutdown waits only " + std::to_string(now.delay / 1s)
                                          + " s for pods; set InhibitDelayMaxSec=" + seconds
                                          + " in /etc/systemd/logind.conf");
  if (now.shuts_down != s.with.boards->shuts_down.get()) {
    s.with.boards->shuts_down.set(now.shuts_down);
    self->tell(s.with.reporter, node_changed{});
    announce(self, false, "Shutdown",
             now.shuts_down ? "the machine shuts down: pods are ended" : "the shutdown is off");
  }
  if (!now.shuts_down) {
    s.under_way.reset();
    s.over = false;
  } else if (!s.under_way) {
    s.under_way.emplace(fit_into(s.with.grace, now.delay));
  }
}

void listen_to_logind(shutdown_ptr self) {
  const auto& before = self->state;
  auto job = [lock = before.with.lock, over = before.over, ends = before.under_way.has_value()] {
    if (over)
      lock->release();
    return lock->listen(ends && !over ? step_every : listen_for);
  };
  kernel::run(*self, *before.with.thread, job, bus_within)
    .then([self](const result<runtime::shutdown_lock::news>& heard) {
      const auto& s = self->state;
      if (!heard) {
        if (!s.over) // else the bus has gone with the rest of the machine
          warn_once(self, "a shutdown will not wait for pods: " + heard.error().message
                            + "; it takes dbus and systemd-logind");
        return self->after(listen_for, listen_again{});
      }
      follow_logind(self, *heard);
      if (!s.under_way || s.over)
        return self->after(0s, listen_again{});
      self->ask(s.with.engine, engine::list{}, step_within)
        .then([self](const result<engine::listed>& there) { end_pods(self, there); });
    });
}

shutdown_actor::behavior_type await_shutdown(shutdown_ptr self, const shutdown_settings& with) {
  self->state.with = with;
  self->after(0s, listen_again{});
  return {[self](const listen_again&) { listen_to_logind(self); }};
}

} // namespace

kernel::child shutdown_child(const assembled& of, stages grace,
                             std::shared_ptr<kernel::blocking_pool> thread) {
  shutdown_settings with{.node = of.facts->name,
                         .grace = std::move(grace),
                         .manager = of.manager,
                         .engine = of.engine,
                         .recorder = of.recorder,
                         .reporter = of.reporter,
                         .boards = of.boards,
                         .thread = std::move(thread),
                         .lock = std::make_shared<runtime::shutdown_lock>()};
  return {.name = "shutdown", .spawn = [with](const kernel::place& at) {
            return kernel::spawn<shutdown_actor, shutdown_state>(at, await_shutdown, with);
          }};
}

} // namespace troupe::kubelet::relief
