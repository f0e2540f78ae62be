#include "actors/kubelet/engine/engine.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kernel/trace/remark.hpp"
#include "actors/kubelet/engine/book.hpp"

#include <algorithm>
#include <array>
#include <deque>

namespace troupe::engine {

struct waited_its_turn {}; // in the trace

namespace {

constexpr auto list_deadline = 5s;
constexpr duration events_flow_from = 1s; // a driver that names a shorter period has no events now
/// Between the lists after a loss: what was under way then shows only later.
constexpr std::array<duration, 3> lists_after_loss{3s, 7s, 20s};
constexpr auto unwanted_pull_ends_within = 1s;

/// One pull for all who ask for the same name with the same credentials.
struct shared_pull {
  pull_image what;
  std::vector<std::pair<std::weak_ptr<const void>, kernel::promise<made>>> askers;
  bool begun = false;
  std::stop_source cancel{};
};

struct waiting_sandbox {
  runtime::sandbox_config config;
  runtime::reply<std::string> to;
  instant since;
  cause_id asked_with = kernel::trace::current_cause();
  std::vector<kernel::promise<kernel::done>> awaited_by{};
};

struct engine_state {
  engine_state() = default;
  std::shared_ptr<runtime::driver> driver;
  listener_actor listener;
  book known;
  pulls how = pulls::together;
  std::deque<shared_pull> queue; // in the order of asking: those under way are in front
  bool pull_timer = false;       // is set
  turns starts;
  std::deque<waiting_sandbox> line;
  bool line_timer = false; // is set
  bool listing = false;
  bool list_again = false;  // after the one under way
  bool list_failed = false; // the last one
  std::uint64_t losses = 0;
};
using pointer = kernel::self_ptr<engine_actor, engine_state>;

/// What a driver's reply becomes: the answer to the question at hand, given on any thread.
template <class T, class A, class Make>
runtime::reply<T> answer_with(kernel::promise<A> later, Make make) {
  return [later = std::move(later), make](result<T> r) mutable {
    if (r)
      later.answer(make(std::move(*r)));
    else
      later.answer(std::move(r).error());
  };
}

runtime::reply<std::string> to_made(kernel::promise<made> later) {
  return answer_with<std::string>(std::move(later),
                                  [](std::string id) { return made{std::move(id)}; });
}

runtime::reply<void> to_done(kernel::promise<kernel::done> later) {
  return [later = std::move(later)](result<void> r) mutable {
    later.answer(r ? result<kernel::done>(kernel::done{}) : std::move(r).error());
  };
}

runtime::reply<std::string> to_address(kernel::promise<stream_at> later) {
  return answer_with<std::string>(std::move(later),
                                  [](std::string url) { return stream_at{std::move(url)}; });
}

runtime::driver::streams streams_of(const stream_kinds& which) {
  return {.in = which.in, .out = which.out, .err = which.err, .tty = which.tty};
}

void report(pointer self, const std::string& uid) {
  self->tell(self->state.listener, pod_changed{uid});
}

void list_now(pointer self) {
  auto& state = self->state;
  state.list_again = std::exchange(state.listing, true);
  if (state.list_again)
    return;
  state.known.begin_list();
  engine_actor me = self;
  self->ask(me, list{}, list_deadline).then([self](const result<listed>& r) {
    self->state.listing = false;
    self->state.list_failed = !r;
    if (r)
      for (const auto& uid : self->state.known.take(r->all))
        report(self, uid);
    if (self->state.list_again)
      list_now(self);
  });
}

void list_after_loss(pointer self, std::size_t step) {
  list_now(self);
  if (step < lists_after_loss.size())
    self->after(lists_after_loss.at(step), driver_timer{[self, step, loss = self->state.losses] {
                  if (loss == self->state.losses)
                    list_after_loss(self, step + 1);
                }});
}

/// Something may have happened, or may still happen, that no event tells.
void note_loss(pointer self) {
  ++self->state.losses;
  list_after_loss(self, 0);
}

void note_change(pointer self, const runtime::change& change) {
  if (change.what == runtime::change::kind::lost)
    return note_loss(self);
  auto uid = self->state.known.heard(change);
  if (uid && !uid->empty())
    report(self, *uid);
  else if (!uid && change.what != runtime::change::kind::started) // who starts it looks afterwards
    list_now(self);
}

/// While events flow, a few pods are checked in turn. Without them the list is all there is.
void make_round(pointer self) {
  auto& state = self->state;
  const auto period = state.driver->relist_period();
  auto in_turn = state.known.round();
  if (period < events_flow_from || state.list_failed)
    list_now(self);
  else
    for (const auto& uid : in_turn)
      report(self, uid);
  self->after(period, relist{});
}

/// The runtime may carry out a call that was given up.
template <class T> runtime::reply<T> noting_loss(pointer self, runtime::reply<T> to) {
  return [self, me = caf::actor_cast<engine_actor>(self), to = std::move(to)](result<T> r) {
    if (!r && r.error().reason == reason::timeout)
      kernel::tell(me, driver_timer{[self] { note_loss(self); }});
    to(std::move(r));
  };
}

/// Notes whose it is, so that news of it need no list of everything.
runtime::reply<std::string> to_made_for(pointer self, std::string uid,
                                        kernel::promise<made> later) {
  return [self, me = caf::actor_cast<engine_actor>(self), uid = std::move(uid),
          to = noting_loss(self, to_made(std::move(later)))](result<std::string> r) {
    if (r)
      kernel::tell(me, driver_timer{[self, uid, id = *r] { self->state.known.made(id, uid); }});
    to(std::move(r));
  };
}

runtime::reply<void> to_removed(pointer self, std::string id, kernel::promise<kernel::done> later) {
  return [self, me = caf::actor_cast<engine_actor>(self), id = std::move(id),
          to = to_done(std::move(later))](result<void> r) {
    if (r)
      kernel::tell(me, driver_timer{[self, id] { self->state.known.removed(id); }});
    to(std::move(r));
  };
}

/// Each pod's end on this node is a look that finds nothing.
runtime::reply<runtime::pod_state> to_inspected(pointer self, std::string uid,
                                                kernel::promise<inspected> later) {
  return answer_with<runtime::pod_state>(
    std::move(later), [self, me = caf::actor_cast<engine_actor>(self), uid = std::move(uid),
                       as_of = self->state.known.makes()](runtime::pod_state state) {
      if (state.sandboxes.empty() && state.containers.empty())
        kernel::tell(me, driver_timer{[self, uid, as_of] { self->state.known.emptied(uid, as_of); }});
      return inspected{std::move(state)};
    });
}

void begin_sandboxes(pointer self);

/// The reply of a call that begins now, and that new pods wait for.
template <class T> runtime::reply<T> in_turns(pointer self, runtime::reply<T> to) {
  if (!self->state.starts.limits())
    return to;
  auto ended = [self, call = self->state.starts.begin(self->monotonic())] {
    self->state.starts.end(call);
    begin_sandboxes(self);
  };
  return [me = caf::actor_cast<engine_actor>(self), ended, to = std::move(to)](result<T> r) {
    to(std::move(r));
    kernel::tell(me, driver_timer{ended});
  };
}

void begin_sandboxes(pointer self) {
  auto& state = self->state;
  for (; !state.line.empty(); state.line.pop_front()) {
    if (auto wait = state.starts.wait(self->monotonic()); wait > 0ns) {
      if (!std::exchange(state.line_timer, true))
        self->after(wait, driver_timer{[self] {
                      self->state.line_timer = false;
                      begin_sandboxes(self);
                    }});
      return;
    }
    auto& next = state.line.front();
    if (next.asked_with != kernel::trace::current_cause())
      kernel::trace::remark(typeid(waited_its_turn),
                            {.object = "Pod/" + next.config.pod.ns + "/" + next.config.pod.name,
                             .lasted = self->now() - next.since,
                             .begun_with = next.asked_with});
    const kernel::trace::scope as{next.asked_with};
    state.driver->run_sandbox(next.config, in_turns<std::string>(self, std::move(next.to)));
    const kernel::trace::scope as_asked{cause_id{}}; // each answer follows from its own question
    for (auto& one : next.awaited_by)
      one.answer(kernel::done{});
  }
}

kernel::reply<kernel::done> answer_in_turn(pointer self, const std::string& uid) {
  auto& line = self->state.line;
  auto its = std::find_if(line.rbegin(), line.rend(), // it has just come
                          [&](const waiting_sandbox& one) { return one.config.pod.uid == uid; });
  if (its == line.rend())
    return kernel::done{};
  return its->awaited_by.emplace_back(self->promise<kernel::done>());
}

auto find_pull(engine_state& state, const pull_image& what) {
  return std::ranges::find_if(state.queue, [&](const shared_pull& one) {
    return one.what.name == what.name && one.what.auth == what.auth;
  });
}

void begin_pulls(pointer self);

void end_pull(pointer self, const std::stop_source& which, const result<std::string>& r) {
  auto over = std::ranges::find(self->state.queue, which, &shared_pull::cancel);
  if (over == self->state.queue.end())
    return; // it was cancelled
  for (const auto& [wanted, asker] : over->askers)
    to_made(asker)(r);
  self->state.queue.erase(over);
  begin_pulls(self);
}

void begin_pulls(pointer self) {
  auto& state = self->state;
  auto most = state.how == pulls::together ? state.queue.size() : std::size_t(state.how);
  for (std::size_t i = 0; i < std::min(most, state.queue.size()); ++i) {
    if (std::exchange(state.queue[i].begun, true))
      continue;
    const auto& one = state.queue[i];
    auto ended = [self, me = caf::actor_cast<engine_actor>(self),
                  which = one.cancel](const result<std::string>& r) {
      kernel::tell(me, driver_timer{[self, which, r] { end_pull(self, which, r); }});
    };
    state.driver->pull(one.what.name, one.what.auth, ended, one.cancel.get_token());
  }
}

void cancel_unwanted_pulls(pointer self) {
  auto& queue = self->state.queue;
  for (auto one = queue.begin(); one != queue.end();) {
    if (!std::ranges::all_of(one->askers, [](const auto& a) { return a.first.expired(); })) {
      ++one;
      continue;
    }
    one->cancel.request_stop();
    for (auto& [wanted, asker] : one->askers)
      asker.answer(failure{reason::unavailable, "pull image: no pod wants it any more"});
    one = queue.erase(one);
  }
  begin_pulls(self);
}

void watch_pulls(pointer self) {
  if (self->state.queue.empty() || std::exchange(self->state.pull_timer, true))
    return;
  self->after(unwanted_pull_ends_within, driver_timer{[self] {
                self->state.pull_timer = false;
                cancel_unwanted_pulls(self);
                watch_pulls(self);
              }});
}

void pull_in_turn(pointer self, const pull_image& what, kernel::promise<made> later) {
  cancel_unwanted_pulls(self); // a pod that replaces another does not inherit a dead pull
  auto& queue = self->state.queue;
  auto same = find_pull(self->state, what);
  auto& one = same != queue.end() ? *same : queue.emplace_back(shared_pull{.what = what});
  one.askers.emplace_back(what.wanted, std::move(later));
  begin_pulls(self);
  watch_pulls(self);
}

kernel::reply<progress> progress_of(pointer self, const std::string& name) {
  const auto& queue = self->state.queue;
  auto one = std::ranges::find_if(queue, [&](const auto& p) { return p.what.name == name; });
  if (one != queue.end() && !one->begun)
    return progress{.behind = static_cast<std::size_t>(one - queue.begin())};
  auto later = self->promise<progress>();
  self->state.driver->progress(answer_with<runtime::downloads>(
    later, [](runtime::downloads all) { return progress{.of_node = all}; }));
  return later;
}

actor_time time_of(pointer self) {
  return {.now = [self] { return self->now(); },
          .after =
            [self](duration delay, std::function<void()> f) {
              if (delay > 0ns)
                self->after(delay, driver_timer{std::move(f)});
              else // the clock's thread need not wake for it
                kernel::tell(engine_actor{self}, driver_timer{std::move(f)});
            }};
}

/// Version and status, one after the other.
void answer_health(runtime::driver& driver, kernel::promise<health> later) {
  driver.version([&driver, later](result<runtime::about> about) mutable {
    if (!about) {
      later.answer(std::move(about).error());
      return;
    }
    driver.status(answer_with<runtime::health>(later, [about = *about](runtime::health is) {
      return health{std::move(is), about};
    }));
  });
}

engine_actor::behavior_type engine(pointer self, const driver_source& source, pulls how,
                                   turns starts) {
  self->state.how = how;
  self->state.starts = std::move(starts);
  self->state.driver = source(time_of(self));
  self->state.driver->watch(
    [me = caf::actor_cast<engine_actor>(self)](const runtime::change& change) {
      kernel::tell(me, driver_reports{change});
    });
  note_loss(self);
  self->after(self->state.driver->relist_period(), relist{});
  return {
    [self](const run_sandbox& m) -> kernel::reply<made> {
      auto later = self->promise<made>();
      self->state.line.push_back(
        {m.config, to_made_for(self, m.config.pod.uid, later), self->now()});
      begin_sandboxes(self);
      return later;
    },
    [self](const await_turn& m) { return answer_in_turn(self, m.pod_uid); },
    [self](const stop_sandbox& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->stop_sandbox(m.id, to_done(later));
      return later;
    },
    [self](const remove_sandbox& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->remove_sandbox(m.id, to_removed(self, m.id, later));
      return later;
    },
    [self](const create_container& m) -> kernel::reply<made> {
      auto later = self->promise<made>();
      self->state.driver->create_container(
        m.sandbox_id, m.config, m.sandbox,
        in_turns<std::string>(self, to_made_for(self, m.sandbox.pod.uid, later)));
      return later;
    },
    [self](const start_container& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->start_container(m.id,
                                          in_turns<void>(self, noting_loss(self, to_done(later))));
      return later;
    },
    [self](const stop_container& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->stop_container(m.id, m.grace, to_done(later));
      return later;
    },
    [self](const remove_container& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->remove_container(m.id, to_removed(self, m.id, later));
      return later;
    },
    [self](const update_container& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->update_container(m.id, m.limits, to_done(later));
      return later;
    },
    [self](const reopen_log& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      self->state.driver->reopen_log(m.id, to_done(later));
      return later;
    },
    [self](const inspect& m) -> kernel::reply<inspected> {
      auto later = self->promise<inspected>();
      self->state.driver->inspect(m.pod_uid, to_inspected(self, m.pod_uid, later));
      return later;
    },
    [self](const list&) -> kernel::reply<listed> {
      auto later = self->promise<listed>();
      self->state.driver->list(answer_with<runtime::inventory>(
        later, [](runtime::inventory all) { return listed{std::move(all)}; }));
      return later;
    },
    [self](const find_image& m) -> kernel::reply<found_image> {
      auto later = self->promise<found_image>();
      self->state.driver->image_status(m.name,
                                       answer_with<runtime::image>(later, [](runtime::image image) {
                                         return found_image{std::move(image)};
                                       }));
      return later;
    },
    [self](const pull_image& m) -> kernel::reply<made> {
      auto later = self->promise<made>();
      pull_in_turn(self, m, later);
      return later;
    },
    [self](const ask_progress& m) { return progress_of(self, m.name); },
    [self](const hold_image& m) -> kernel::reply<held_image> {
      auto later = self->promise<held_image>();
      self->state.driver->hold_image(
        m.what, answer_with<std::vector<std::string>>(
                  later, [](std::vector<std::string> all) { return held_image{std::move(all)}; }));
      return later;
    },
    [self](const list_images&) -> kernel::reply<images> {
      auto later = self->promise<images>();
      self->state.driver->list_images(answer_with<std::vector<runtime::image>>(
        later, [](std::vector<runtime::image> all) { return images{std::move(all)}; }));
      return later;
    },
    [self](const exec& m) -> kernel::reply<executed> {
      auto later = self->promise<executed>();
      self->state.driver->exec(
        m.container_id, m.command, m.limit,
        answer_with<runtime::exec_outcome>(
          later, [](runtime::exec_outcome outcome) { return executed{std::move(outcome)}; }));
      return later;
    },
    [self](const open_exec& m) -> kernel::reply<stream_at> {
      auto later = self->promise<stream_at>();
      self->state.driver->exec_stream(m.container_id, m.command, streams_of(m.which),
                                      to_address(later));
      return later;
    },
    [self](const open_attach& m) -> kernel::reply<stream_at> {
      auto later = self->promise<stream_at>();
      self->state.driver->attach_stream(m.container_id, streams_of(m.which), to_address(later));
      return later;
    },
    [self](const open_ports& m) -> kernel::reply<stream_at> {
      auto later = self->promise<stream_at>();
      self->state.driver->port_stream(m.sandbox_id, m.ports, to_address(later));
      return later;
    },
    [self](const ask_health&) -> kernel::reply<health> {
      auto later = self->promise<health>();
      answer_health(*self->state.driver, later);
      return later;
    },
    [self](const ask_usage&) -> kernel::reply<usages> {
      auto later = self->promise<usages>();
      self->state.driver->stats(answer_with<std::vector<runtime::usage>>(
        later, [](std::vector<runtime::usage> all) { return usages{std::move(all)}; }));
      return later;
    },
    [self](const listen& m) {
      if (self->state.listener != m.who) { // whatever has happened since somebody listened
        self->state.listener = m.who;
        report(self, {});
      }
    },
    [self](const driver_reports& m) { note_change(self, m.change); },
    [](const driver_timer& m) { m.run(); },
    [self](const relist&) { make_round(self); },
  };
}

} // namespace

engine_actor spawn_engine(const kernel::place& at, driver_source source, pulls how, turns starts) {
  return kernel::spawn<engine_actor, engine_state>(at, engine, std::move(source), how,
                                                   std::move(starts));
}

} // namespace troupe::engine
