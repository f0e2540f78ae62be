// How a worker resizes its pod: asks the manager for room, then changes groups and containers.
#include "actors/kubelet/node/status.hpp"
#include "actors/kubelet/pod/worker_state.hpp"

namespace troupe::kubelet::work {

namespace {

constexpr auto resize_deadline = 30s; // of each question
constexpr auto resize_again = 5s;

using resize_done = std::function<void(const result<void>&)>;

void take_answer(pointer self, const sizes& wanted, const room_answer& answer) {
  auto& s = self->state;
  if (answer.is == room_answer::verdict::granted) {
    grant(s.spec, wanted, s.seen, s.known.resize);
    s.contents.unshown = true; // the downward API shows sizes
    return note(self, false, "ResizeStarted", "Pod resize started");
  }
  waiting why{answer.is == room_answer::verdict::deferred ? "Deferred" : "Infeasible",
              answer.message};
  auto before = std::exchange(s.known.resize.pending, why);
  if (!before || before->reason != why.reason)
    note(self, true, "Resize" + why.reason, "Pod resize " + why.reason + ": " + why.message);
}

void limit_groups(pointer self, resize_done then) {
  const auto& with = *self->state.with;
  runtime::preparation what{.groups = limits_of(self->state.spec, *with.node)};
  kernel::run(
    *self, *with.files, [machine = with.host, what] { return machine->prepare(what); },
    resize_deadline)
    .then(unless_outdated(self, std::move(then)));
}

void update_containers(pointer self, resize_pod left, const resize_done& then) {
  if (left.containers.empty())
    return limit_groups(self, then);
  auto one = left.containers.extract(left.containers.begin());
  self
    ->ask(self->state.with->engine, engine::update_container{one.key(), one.mapped()},
          resize_deadline)
    .then(unless_outdated(self, [self, left, then](const result<kernel::done>& r) {
      if (!r)
        return then(r.error());
      update_containers(self, left, then);
    }));
}

void end_resize(pointer self, const result<void>& r) {
  auto& known = self->state.known.resize;
  if (r) {
    if (known.granted)
      note(self, false, "ResizeCompleted", "Pod resize completed");
    known = {.pending = known.pending};
    return;
  }
  if (known.problem != r.error().message)
    note(self, true, "ResizeError", "Pod resize error: " + r.error().message);
  known.granted = true;
  known.problem = r.error().message;
  known.retry = self->now() + resize_again;
}

} // namespace

void find_room(pointer self, const step_done& then) {
  auto& s = self->state;
  if (s.gone || s.terminal || s.spec.meta.deleted || s.known.ended
      || s.wanted == sizes_of(s.spec)) {
    s.known.resize.pending.reset();
    return then(step_end::done);
  }
  auto resized = s.spec;
  set_sizes(resized, s.wanted);
  auto all = requests_of(resized);
  self->ask(s.with->manager, ask_room{s.uid, all.cpu_milli, all.memory_bytes}, resize_deadline)
    .then(unless_outdated(self, [self, wanted = s.wanted, then](const result<room_answer>& r) {
      if (!r)
        return then(step_end::pause);
      take_answer(self, wanted, *r);
      then(wanted == self->state.wanted ? step_end::done : step_end::look);
    }));
}

void resize(pointer self, const resize_pod& what, const step_done& then) {
  auto ended = [self, then](const result<void>& r) {
    end_resize(self, r);
    then(step_end::done); // what was stopped for it starts in any case
  };
  self->ask(self->state.with->engine, engine::ask_usage{}, resize_deadline)
    .then(unless_outdated(self, [self, what, ended](const result<engine::usages>& used) {
      auto safe = used ? check_memory(self->state.spec, what, used->all) : used.error();
      if (!safe)
        return ended(safe);
      // The pod's group grows before its containers. That it shrinks before them the kernel may
      // refuse: it is set once more afterwards.
      limit_groups(
        self, [self, what, ended](const result<void>&) { update_containers(self, what, ended); });
    }));
}

} // namespace troupe::kubelet::work
