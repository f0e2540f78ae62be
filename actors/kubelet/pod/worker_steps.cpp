// How a worker carries out what ends things: containers, sandboxes, the object itself.
#include "actors/kubelet/pod/worker_state.hpp"
#include "actors/kubelet/requests.hpp"

#include <algorithm>

namespace troupe::kubelet::work {

namespace {

constexpr auto runtime_deadline = 5min; // the driver's own deadlines are shorter
constexpr auto least_grace = 1s;        // TERM always comes before KILL
constexpr auto file_deadline = 30s;
constexpr auto after_hook = 2s; // for TERM, when the preStop hook has used up the rest

std::function<void(const result<kernel::done>&)> counted(std::shared_ptr<std::size_t> open,
                                                         std::shared_ptr<bool> good,
                                                         std::function<void(bool)> then) {
  return [open, good, then = std::move(then)](const result<kernel::done>& r) {
    *good = *good && r.has_value();
    if (--*open == 0)
      then(*good);
  };
}

void finish_ending(pointer self, const std::string& id, const result<kernel::done>& r) {
  auto over = self->state.endings.extract(id);
  if (over.empty())
    return; // another order to the runtime was answered before
  if (!r && self->state.noted.insert("FailedKillPod" + id).second)
    note(self, true, "FailedKillPod", "error killing container: " + r.error().message);
  for (const auto& then : over.mapped().then)
    then(r);
}

/// TERM, and KILL when its time is over. Said again, the sooner KILL counts.
void order_stop(pointer self, const std::string& id) {
  auto& one = self->state.endings.at(id);
  one.hook = false;
  auto left = std::max<duration>(one.end - self->now(), least_grace);
  self->ask(self->state.with->engine, engine::stop_container{id, left}, left + runtime_deadline)
    .then([self, id](const result<kernel::done>& r) { finish_ending(self, id, r); });
}

/// It is being stopped already, and now has less time.
void hasten(pointer self, const std::string& id, instant end) {
  auto& one = self->state.endings.at(id);
  if (end >= one.end)
    return;
  one.end = end;
  if (!one.hook)
    return order_stop(self, id);
  self->after(std::max<duration>(end - self->now(), 0ns), resumed{[self, id] {
                auto found = self->state.endings.find(id);
                if (found != self->state.endings.end() && found->second.hook)
                  order_stop(self, id);
              }});
}

void run_pre_stop(pointer self, const container& c, const std::string& id, duration grace) {
  self->state.endings.at(id).hook = true;
  act(self, c, id, *c.pre_stop, purpose::hook, grace, [self, id, name = c.name](const acted& what) {
    auto found = self->state.endings.find(id);
    if (found == self->state.endings.end() || !found->second.hook)
      return; // it was not waited for
    if (!what.good())
      note(self, true, "FailedPreStopHook", "PreStopHook failed: " + what.text, name);
    found->second.end = std::max(found->second.end, self->now() + after_hook);
    order_stop(self, id);
  });
}

/// Its preStop hook, then TERM, then KILL; the hook's time counts.
void stop_one(pointer self, const std::string& id, duration grace,
              std::function<void(const result<kernel::done>&)> then) {
  auto& s = self->state;
  auto end = self->now() + grace;
  auto [one, fresh] = s.endings.try_emplace(id);
  one->second.then.push_back(std::move(then));
  if (!fresh)
    return hasten(self, id, end);
  one->second.end = end;
  auto found = std::find_if(s.seen.containers.begin(), s.seen.containers.end(),
                            [&](const auto& c) { return c.id == id; });
  const auto* c = found == s.seen.containers.end() ? nullptr : s.spec.find(found->name);
  if (c != nullptr)
    note(self, false, "Killing", "Stopping container " + c->name, c->name);
  if (c == nullptr || !c->pre_stop || grace == 0s)
    order_stop(self, id);
  else
    run_pre_stop(self, *c, id, grace);
}

void stop_sandboxes(pointer self, step_done then) {
  auto open = std::make_shared<std::size_t>(0);
  auto good = std::make_shared<bool>(true);
  const auto* in_use = current(self->state.seen);
  auto newest = in_use == nullptr ? std::string() : in_use->id;
  auto done = counted(open, good, [self, newest, then = std::move(then)](bool ok) {
    if (ok)
      self->state.stopped = newest;
    then(ok ? step_end::look : step_end::pause);
  });
  std::vector<std::string> ids;
  for (const auto& sandbox : self->state.seen.sandboxes)
    if (sandbox.state == runtime::sandbox_state::ready || sandbox.id == newest)
      ids.push_back(sandbox.id);
  *open = ids.size() + 1;
  for (const auto& id : ids)
    self->ask(self->state.with->engine, engine::stop_sandbox{id}, runtime_deadline)
      .then(unless_outdated(self, [self, done, id](const result<kernel::done>& r) {
        if (!r && self->state.noted.insert("FailedKillPod" + id).second)
          note(self, true, "FailedKillPod", "error killing pod: " + r.error().message);
        done(r);
      }));
  done(kernel::done{});
}

using waves = std::shared_ptr<const std::vector<std::vector<std::string>>>;

void stop_waves(pointer self, waves all, std::size_t index, instant end, step_done then) {
  if (index == all->size()) {
    stop_sandboxes(self, std::move(then));
    return;
  }
  auto open = std::make_shared<std::size_t>((*all)[index].size());
  auto good = std::make_shared<bool>(true);
  auto left = std::max<duration>(end - self->now(), 0ns);
  auto done = counted(open, good, [self, all, index, end, then = std::move(then)](bool ok) {
    if (ok)
      stop_waves(self, all, index + 1, end, then);
    else
      then(step_end::pause);
  });
  for (const auto& id : (*all)[index])
    stop_one(self, id, left, unless_outdated(self, done));
}

void carry_out(pointer self, const kill_pod& s, step_done then) {
  auto all = std::make_shared<const std::vector<std::vector<std::string>>>(
    kill_waves(self->state.spec, self->state.seen));
  leave_rules(self, s.grace, [self, all, end = self->now() + s.grace, then = std::move(then)] {
    stop_waves(self, all, 0, end, then);
  });
}

void carry_out(pointer self, const run_sandbox& s, step_done then) {
  run(self, s, std::move(then));
}

void carry_out(pointer self, const start_container& s, step_done then) {
  start(self, s, std::move(then));
}

void carry_out(pointer self, const resize_pod& s, const step_done& then) { resize(self, s, then); }

void carry_out(pointer self, const kill_container& s, step_done then) {
  stop_one(self, s.id, s.grace,
           unless_outdated(self, [then = std::move(then)](const result<kernel::done>& r) {
             then(r ? step_end::done : step_end::pause);
           }));
}

void remove_log(pointer self, const runtime::container_status& of) {
  const auto& with = *self->state.with;
  auto job = [machine = with.host, root = with.node->log_root, path = of.log_path,
              link = log_link(self->state.spec, of.name, of.id)] {
    return machine->remove_log(root, path, link);
  };
  kernel::run(*self, *with.files, job, file_deadline).then([](const result<void>&) {
  }); // else it goes with the pod
}

void carry_out(pointer self, const remove_container& s, step_done then) {
  const auto& all = self->state.seen.containers;
  auto found = std::find_if(all.begin(), all.end(), [&](const auto& c) { return c.id == s.id; });
  auto gone = found == all.end() ? runtime::container_status() : *found;
  self->ask(self->state.with->engine, engine::remove_container{s.id}, runtime_deadline)
    .then(
      unless_outdated(self, [self, gone, then = std::move(then)](const result<kernel::done>& r) {
        if (r && !gone.log_path.empty())
          remove_log(self, gone);
        then(r ? step_end::done : step_end::pause);
      }));
}

void carry_out(pointer self, const remove_sandbox& s, step_done then) {
  auto removed = unless_outdated(
    self, [then](const result<kernel::done>& r) { then(r ? step_end::done : step_end::pause); });
  self->ask(self->state.with->engine, engine::stop_sandbox{s.id}, runtime_deadline)
    .then(unless_outdated(self, [self, id = s.id, removed, then](const result<kernel::done>& r) {
      if (!r)
        return then(step_end::pause);
      self->ask(self->state.with->engine, engine::remove_sandbox{id}, runtime_deadline)
        .then(removed);
    }));
}

void forget_object(pointer self, step_done then) {
  auto& s = self->state;
  auto request =
    remove_pod_request(node_user(s.with->node->name), s.spec.meta.ns, s.spec.meta.name, s.uid);
  self->ask(s.with->api, client::call{std::move(request)}, client::call_deadline)
    .then(unless_outdated(self, [self, then = std::move(then)](const result<client::called>& r) {
      auto why = r ? failure_in(r->answer) : std::optional(r.error());
      // After a conflict it is another pod, which the watch will say, or the write lost a race.
      auto over = !why || why->reason == reason::not_found;
      self->state.removed = self->state.removed || over;
      then(over ? step_end::look : step_end::pause);
    }));
}

void carry_out(pointer self, const finish_deletion&, step_done then) {
  if (self->state.telling) // its last status comes first: watchers must see that it has ended
    self->state.after_told = [self, then = std::move(then)](bool lost) {
      lost ? then(step_end::pause) : forget_object(self, then);
    };
  else
    forget_object(self, std::move(then));
}

} // namespace

void perform(pointer self, const step& s, step_done then) {
  auto begins =
    std::holds_alternative<run_sandbox>(s) || std::holds_alternative<start_container>(s);
  if (begins && lacks_disks(self->state))
    return mount_disks(self, std::move(then));
  if (std::holds_alternative<finish_deletion>(s) && holds_disks(self->state))
    return release_disks(self, std::move(then));
  std::visit([&](const auto& one) { carry_out(self, one, std::move(then)); }, s);
}

} // namespace troupe::kubelet::work
