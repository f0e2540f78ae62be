#include "actors/kubelet/node/rotation.hpp"

namespace troupe::kubelet {
namespace {

constexpr duration log_runtime_deadline = 5s;
constexpr duration log_files_deadline = 10min; // an answer of the watch comes only once

struct rotation_state {
  rotation_state() = default;
  rotation_settings with;
  std::set<std::string> due;           // uids of the pods of this look
  std::set<std::string> again;         // and of the next, whether their logs change or not
  std::vector<stream::writer> running; // of this look's pods so far
  bool listed = false;                 // the runtime has told which pods ran before the first look
};
using rotation_ptr = kernel::self_ptr<rotation_actor, rotation_state>;

/// The runtime goes on writing to the renamed file until it is told. When it cannot, the file gets
/// its name back.
void reopen(rotation_ptr self, const stream::rotated_log& log) {
  self->ask(self->state.with.engine, engine::reopen_log{log.container_id}, log_runtime_deadline)
    .then([self, log](const result<kernel::done>& r) {
      if (r)
        return;
      auto job = [machine = self->state.with.host, log] { return machine->restore_log(log); };
      kernel::run(*self, *self->state.with.files, job, log_files_deadline)
        .then([](const result<void>&) {});
    });
}

void rotate_running(rotation_ptr self) {
  const auto& with = self->state.with;
  auto running = std::exchange(self->state.running, {});
  if (running.empty())
    return self->after(with.period, log_tick{});
  auto job = [machine = with.host, root = with.root, running, limits = with.limits] {
    return machine->rotate_logs(root, running, limits);
  };
  kernel::run(*self, *with.files, job, log_files_deadline)
    .then([self, running](const result<std::vector<stream::rotated_log>>& done) {
      if (!done || !done->empty()) // the next look sees whether it has worked
        for (const auto& one : running)
          self->state.again.insert(one.pod_uid);
      if (done)
        for (const auto& log : *done)
          reopen(self, log);
      self->after(self->state.with.period, log_tick{});
    });
}

void find_writers(rotation_ptr self) {
  auto& due = self->state.due;
  if (due.empty())
    return rotate_running(self);
  auto uid = std::move(due.extract(due.begin()).value());
  self->ask(self->state.with.engine, engine::inspect{uid}, log_runtime_deadline)
    .then([self, uid](const result<engine::inspected>& r) {
      auto& s = self->state;
      if (!r) {
        s.again.insert(uid);
        return find_writers(self);
      }
      for (const auto& c : r->state.containers)
        if (c.state == runtime::container_state::running)
          s.running.push_back({c.id, uid, c.name});
        else if (c.state == runtime::container_state::created) // it may be writing already
          s.again.insert(uid);
      find_writers(self);
    });
}

/// The watch cannot name a pod whose logs were deleted before it began.
void add_earlier_pods(rotation_ptr self) {
  if (self->state.listed)
    return find_writers(self);
  self->ask(self->state.with.engine, engine::list{}, log_runtime_deadline)
    .then([self](const result<engine::listed>& r) {
      self->state.listed = r.has_value();
      if (r)
        for (const auto& c : r->all.containers)
          if (c.state == runtime::container_state::running)
            self->state.due.insert(c.pod_uid);
      find_writers(self);
    });
}

void look_at_logs(rotation_ptr self) {
  using uids = std::set<std::string>;
  auto job = [watch = self->state.with.watch] { return result<uids>{watch()}; };
  kernel::run(*self, *self->state.with.files, job, log_files_deadline).then([self](result<uids> r) {
    self->state.due = std::exchange(self->state.again, {});
    if (r)
      self->state.due.merge(*r);
    add_earlier_pods(self);
  });
}

} // namespace

rotation_actor spawn_rotation(const kernel::place& at, rotation_settings with) {
  return kernel::spawn<rotation_actor, rotation_state>(
    at,
    [](rotation_ptr self, rotation_settings given) -> rotation_actor::behavior_type {
      self->state.with = std::move(given);
      self->after(self->state.with.period, log_tick{});
      return {[self](const log_tick&) { look_at_logs(self); }};
    },
    std::move(with));
}

} // namespace troupe::kubelet
