#include "actors/kubelet/pod/worker.hpp"

#include "actors/kubelet/pod/status.hpp"
#include "actors/kubelet/pod/volumes.hpp"
#include "actors/kubelet/pod/worker_state.hpp"
#include "config/api/peek.hpp"

#include <algorithm>

namespace troupe::kubelet {

namespace work {

namespace {

constexpr auto look_deadline = 10s;
constexpr auto pause = 1s; // after a step that failed
constexpr auto clean_deadline = 60s;
constexpr duration longest_sleep = 10min; // a timer keeps its actor's memory after the pod's end
constexpr auto making = 5s; // a sandbox or container that is under way when the pod is to end

/// Comes back after `in`, unless something else happens before.
void arm(pointer self, duration in) { self->after(in, pod_timer{++self->state.timer}); }

void check_runtime(pointer self);

void finish(pointer self, step_end how) {
  auto& s = self->state;
  s.busy = false;
  s.interrupt = false;
  if (how == step_end::pause)
    arm(self, pause);
  else if (how == step_end::look || s.dirty)
    sync(self);
  else if (s.stirred)
    check_runtime(self);
}

void leave(pointer self) {
  self->tell(self->state.with->manager, pod_finished{self->state.uid});
  if (self->state.gave_up) // news of a pod that it does not know make it look for orphans
    self->tell(self->state.with->manager, engine::pod_changed{self->state.uid});
  self->quit();
}

/// Nothing runs any more: takes away directories and cgroups, and ends.
void clean(pointer self) {
  auto& s = self->state;
  if (s.sandboxes_made > 0 || !s.contents.writes.empty()) // what comes of it is to go too
    return finish(self, step_end::done);
  if (holds_disks(s))
    return release_disks(self, [self](step_end how) { finish(self, how); });
  const auto& node = *s.with->node;
  auto what = knows_spec(s) ? remains_of(s.spec, node) : remains_of_orphan(s.uid, node);
  what.logs = {node.log_root, s.uid}; // a kill may have left the link of a removed container
  auto machine = s.with->host;
  kernel::run(
    *self, *s.with->files, [machine, what] { return machine->clean(what); }, clean_deadline)
    .then([self](result<void> r) {
      if (r)
        leave(self);
      else
        finish(self, step_end::pause);
    });
}

void perform_from(pointer self, std::shared_ptr<const std::vector<step>> steps, std::size_t index) {
  auto& s = self->state;
  if (index == steps->size() || s.interrupt) {
    finish(self, step_end::look);
    return;
  }
  perform(self, (*steps)[index], unless_outdated(self, [self, steps, index](step_end how) {
            if (how == step_end::done)
              perform_from(self, steps, index + 1);
            else
              finish(self, how);
          }));
}

/// Verdicts on containers that are no more.
void forget_verdicts(memory& known, const runtime::pod_state& seen) {
  for (auto* verdicts : {&known.ready, &known.started, &known.alive})
    std::erase_if(*verdicts, [&](const auto& one) {
      return std::none_of(seen.containers.begin(), seen.containers.end(), [&](const auto& c) {
        return c.id == one.first && c.state == runtime::container_state::running;
      });
    });
}

void note_holds(pointer self, const plan& next) {
  for (const auto& [name, why] : next.held) {
    auto crash = why.reason == "CrashLoopBackOff";
    if (!crash && why.reason != "ImagePullBackOff")
      continue;
    const auto* last = latest(self->state.seen, name);
    auto attempt = last == nullptr ? 0U : last->attempt;
    if (!self->state.noted.insert(why.reason + name + std::to_string(attempt)).second)
      continue;
    auto text = crash ? "Back-off restarting failed container " + name + " in pod "
                          + self->state.spec.meta.name + "_" + self->state.spec.meta.ns + "("
                          + self->state.uid + ")"
                      : why.message.substr(0, why.message.find("\":") + 1);
    note(self, true, "BackOff", text, name);
  }
}

plan decide(pointer self) {
  auto& s = self->state;
  if (s.gone || s.removed)
    return {plan_removal(s.seen), std::nullopt, {}};
  auto now = self->now();
  if (auto deadline = deadline_of(s.spec, s.known); deadline && *deadline <= now && !s.known.ended)
    s.known.ended =
      waiting{"DeadlineExceeded", "Pod was active on the node longer than the specified deadline"};
  s.round = mark_rounds(s.spec, s.seen, s.known);
  if (s.terminal && !s.spec.meta.deleted) {
    auto known = s.known;
    known.ended = waiting{};
    return plan_pod(s.spec, s.seen, known, now);
  }
  return plan_pod(s.spec, s.seen, s.known, now);
}

/// A sandbox that died by itself keeps its address and host ports until it is stopped.
void stop_dead_sandbox(const state& s, plan& next) {
  const auto* sandbox = current(s.seen);
  if (sandbox != nullptr && sandbox->state != runtime::sandbox_state::ready
      && sandbox->id != s.stopped
      && (next.steps.empty() || std::holds_alternative<run_sandbox>(next.steps.front())))
    next.steps = {kill_pod{0s, "its sandbox is gone"}};
}

/// The group of a pod that is over would still weigh among the others.
void drop_group(pointer self) {
  const auto& with = *self->state.with;
  auto what = remains_of(self->state.spec, *with.node);
  what.directories.clear();
  kernel::run(
    *self, *with.files, [machine = with.host, what] { return machine->clean(what); },
    clean_deadline)
    .then([](const result<void>&) {}); // else it goes with the pod
}

void plan_and_act(pointer self) {
  auto& s = self->state;
  forget_verdicts(s.known, s.seen);
  auto next = decide(self);
  if (s.gone || s.removed) {
    if (next.steps.empty()) {
      clean(self);
      return;
    }
  } else if (!s.terminal) {
    arrange_probes(self);
    tell_status(self, next);
    note_holds(self, next);
  }
  stop_dead_sandbox(s, next);
  follow_contents(self);
  if (!next.steps.empty()) {
    perform_from(self, std::make_shared<const std::vector<step>>(std::move(next.steps)), 0);
    return;
  }
  auto over = s.terminal || is_over(s.spec, s.seen, s.known);
  if (over && holds_disks(s))
    return release_disks(self, [self](step_end how) { finish(self, how); });
  if (over && !std::exchange(s.at_rest, true)) {
    drop_group(self);
    release_references(self);
  }
  s.refs.decoded.reset();
  // Without a deadline it sleeps until it is told. A node's allocatable may grow unannounced.
  auto longest = s.known.resize.pending ? s.with->resync : longest_sleep;
  s.settled = !next.again && !s.known.resize.pending;
  if (!s.settled)
    arm(self, next.again ? std::min(std::max<duration>(*next.again - self->now(), 1ms), longest)
                         : longest);
  finish(self, step_end::done);
}

void looked(pointer self) {
  find_room(self, [self](step_end how) {
    if (how == step_end::done)
      plan_and_act(self);
    else
      finish(self, how);
  });
}

/// Tells how the pod is while its containers are being stopped, which may take as long as their
/// grace.
void observe(pointer self) {
  auto& s = self->state;
  if (s.observing || s.gone || s.removed || s.terminal)
    return;
  s.observing = true;
  self->ask(s.with->engine, engine::inspect{s.uid}, look_deadline)
    .then([self](result<engine::inspected> r) {
      auto& state = self->state;
      state.observing = false;
      auto some_run =
        r && std::any_of(r->state.containers.begin(), r->state.containers.end(), [](const auto& c) {
          return c.state == runtime::container_state::running;
        });
      if (!some_run || state.endings.empty() || state.gone || state.removed)
        return; // the step's end tells the rest
      state.seen = std::move(r->state);
      restore_runs(state.seen, state.recollected);
      add_last_words(state);
      tell_status(self, decide(self));
    });
}

/// Plans what follows from the runtime's state, unless the pod is settled and that is as it was.
void inspect_runtime(pointer self) {
  self->ask(self->state.with->engine, engine::inspect{self->state.uid}, look_deadline)
    .then(unless_outdated(self, [self](result<engine::inspected> r) {
      if (!r) {
        self->state.settled = false;
        return finish(self, step_end::pause);
      }
      auto before = std::exchange(self->state.seen, std::move(r->state));
      restore_runs(self->state.seen, self->state.recollected);
      hear_last_words(self, [self, before = std::move(before)] {
        auto& s = self->state;
        s.settled = s.settled && s.seen == before;
        if (!s.settled)
          return looked(self);
        follow_contents(self); // the clock may have jumped
        finish(self, step_end::done);
      });
    }));
}

void check_runtime(pointer self) {
  auto& s = self->state;
  s.stirred = s.busy;
  if (s.busy) {
    if (!s.endings.empty())
      observe(self);
  } else if (s.settled) {
    s.busy = true;
    inspect_runtime(self);
  } else {
    sync(self);
  }
}

} // namespace

void sync(pointer self) {
  auto& s = self->state;
  if (s.busy) {
    s.dirty = true;
    if (!s.endings.empty())
      observe(self);
    return;
  }
  if (!s.object && !s.gone)
    return;
  s.busy = true;
  s.dirty = s.stirred = s.settled = false;
  ++s.timer;
  // Should there be something after all (a kubelet died before it said so), making a second sandbox
  // fails, and the next look finds the first.
  if (std::exchange(s.untouched, false)) {
    hush(self);
    return looked(self);
  }
  inspect_runtime(self);
}

namespace {

/// Nobody waits for the step under way any more; what it asked for is answered in vain.
void leave_step(pointer self) {
  auto& s = self->state;
  ++s.epoch;
  s.after_told = nullptr;
  s.pulling.reset();
  s.starting = false;
  s.interrupt = false;
  s.busy = false;
}

/// The pod is to end, or to end sooner, whatever hook, image or grace the step under way waits for.
/// Only what the runtime is just making gets a moment, so that it is seen and stopped.
void turn_to_end(pointer self) {
  auto& s = self->state;
  if (!s.busy || s.removed)
    return;
  if (!s.starting && s.sandboxes_made == 0)
    return leave_step(self);
  s.interrupt = true;
  self->after(making, resumed{[self, epoch = s.epoch] {
                if (self->state.epoch != epoch || !self->state.interrupt)
                  return;
                leave_step(self);
                sync(self);
              }});
}

void take_start_time(pointer self, const api::object& of) {
  auto& s = self->state;
  auto started = api::parse_time(api::peek_text(*of.body, {"status", "startTime"}));
  s.known.start = started ? *started : self->now();
  s.known.resize.due = started && of.meta.generation > 1; // one may have been left half done
  s.untouched = !started && !of.meta.deleted;
  auto phase = api::peek_text(*of.body, {"status", "phase"});
  s.terminal = phase == "Succeeded" || phase == "Failed";
}

/// An eviction or a shutdown that was told is brought to its end, also after a boot. What probes
/// had found holds until they find otherwise.
void take_recollection(pointer self, const api::object& of) {
  auto& s = self->state;
  if (s.untouched)
    return;
  s.recollected = recollect(api::peek_raw(*of.body, {"status"}).value_or(""), self->now());
  for (const auto& id : s.recollected.started)
    s.known.started[id] = true;
  for (const auto& id : s.recollected.ready)
    s.known.ready[id] = true;
  if (s.recollected.disruption && !s.terminal && !s.known.ended) {
    s.known.ended = s.recollected.disruption;
    s.known.disrupted = true;
  }
}

/// The manager refuses a pod before it says which one: there was nobody yet to have an event.
void tell_refusal(pointer self) {
  const auto& s = self->state;
  if (s.known.ended && !s.terminal)
    note(self, true, s.known.ended->reason, s.known.ended->message);
}

/// New sizes are only wished for, until the node grants them.
void take_spec(state& s, const api::object& of) {
  auto read = read_pod(of);
  if (!read) { // the API let something through that we do not understand
    s.known.ended = waiting{"InvalidPod", read.error().message};
    return;
  }
  s.wanted = sizes_of(*read);
  if (s.object)
    set_sizes(*read, sizes_of(s.spec));
  s.spec = s.object ? std::move(*read) : as_allocated(std::move(*read), of);
}

void learn(pointer self, const pod_is& m) {
  auto& s = self->state;
  if (s.object && s.object->meta.version == m.of->meta.version)
    return sync(self);
  auto first = !s.object;
  if (first) {
    kernel::trace::also_caused_by(m.of->cause); // it may come from a list, or have waited for room
    take_start_time(self, *m.of);
    take_recollection(self, *m.of);
  }
  auto was_deleted = s.spec.meta.deleted.has_value();
  auto old_grace = s.spec.meta.grace;
  auto same_spec =
    !first && api::peek_raw(*s.object->body, {"spec"}) == api::peek_raw(*m.of->body, {"spec"});
  // The watch may be faster than the answer to a status, which then says whose write this was.
  auto echo = same_spec && (m.of->meta.version == s.told_at || s.telling) && !m.of->meta.deleted
              && m.of->meta.generation == s.spec.meta.generation && s.spec.readiness_gates.empty();
  auto relabelled = !first
                    && (m.of->meta.labels != s.spec.meta.labels
                        || m.of->meta.annotations != s.spec.meta.annotations);
  if (!same_spec)
    take_spec(s, *m.of);
  s.object = m.of;
  drop_told(s);
  s.spec.meta = m.of->meta;
  auto ends =
    s.spec.meta.deleted && (!was_deleted || s.spec.meta.grace.value_or(0) < old_grace.value_or(0));
  if (ends)
    turn_to_end(self);
  else if (pulls_in_vain(s))
    leave_step(self);
  if (first)
    tell_refusal(self);
  if (relabelled && !s.spec.volumes.empty()) {
    s.contents.unshown = true;
    follow_contents(self);
  }
  if (!echo) // of its own status
    sync(self);
}

void take_end(pointer self, const end_pod& m) {
  auto& known = self->state.known;
  auto grace = std::min(known.most_grace, m.grace.value_or(duration::max()));
  if (std::exchange(known.most_grace, grace) == grace && known.ended)
    return;
  if (!known.ended) {
    known.ended = waiting{m.reason, m.message};
    known.disrupted = m.disrupts;
    note(self, true, m.reason, m.message);
  }
  turn_to_end(self);
  sync(self);
}

worker_actor::behavior_type worker(pointer self, std::shared_ptr<const worker_settings> with,
                                   std::string uid, bool orphan) {
  auto& s = self->state;
  s.with = std::move(with);
  s.uid = std::move(uid);
  s.gone = orphan;
  if (orphan)
    self->after(0ns, pod_timer{0});
  else
    self->tell(s.with->manager, worker_started{s.uid, self->path(), self->place().last_death});
  return {
    [self](const pod_is& m) { learn(self, m); },
    [self](const pod_is_gone&) {
      if (!std::exchange(self->state.gone, true))
        turn_to_end(self);
      sync(self);
    },
    [self](const look_again&) { check_runtime(self); },
    [self](const references_changed&) {
      self->state.contents.unread = true;
      follow_contents(self);
    },
    [self](const end_pod& m) { take_end(self, m); },
    [self](const pod_timer& m) {
      if (m.number == self->state.timer)
        sync(self);
    },
    [self](const probe_due& m) { probe_now(self, m); },
    [self](const contents_due& m) { take_contents_timer(self, m); },
    [](const resumed& m) { m.run(); },
  };
}

} // namespace

} // namespace work

worker_actor spawn_worker(const kernel::place& at, std::shared_ptr<const worker_settings> with,
                          std::string uid, bool orphan) {
  return kernel::spawn<worker_actor, work::state>(at, work::worker, std::move(with), std::move(uid),
                                                  orphan);
}

std::string traced_object(const pod_is& m) {
  return "Pod/" + m.of->meta.ns + "/" + m.of->meta.name;
}

std::string traced_object(const happened& m) { return m.kind + "/" + m.ns + "/" + m.name; }

} // namespace troupe::kubelet
