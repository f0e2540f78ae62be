// One thread on which actors are handled instead of on the scheduler's workers: the links'.
//
// A frame for an actor on a worker costs two switches of threads: to the worker, and back with what
// it sends. An actor at home on the links' thread is handled right behind the frames that came
// together, and what it sends leaves behind that, gathered. For actors with short handlers that
// wait for nothing, and whose messages mostly come and leave over links: while one is handled, the
// links stand still. (docs/adr/0007)
#pragma once

#include "config/base/clock.hpp"

#include <caf/actor_clock.hpp>
#include <caf/execution_unit.hpp>
#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <vector>

namespace troupe::kernel {

/// Thread-safe but for run().
class home {
public:
  /// Makes run() be called so much later, on the home's thread. Called from any thread, with a lock
  /// held, and never after close().
  using waker = std::function<void(duration)>;
  home(caf::actor_system& system, waker wake);
  home(const home&) = delete;
  home& operator=(const home&) = delete;
  ~home();

  /// What schedules actors here. In place of the unit that an actor's mailbox is filled with.
  caf::execution_unit* door();
  /// Delivers a message later. The scheduler's clock has a thread of its own, which would have to
  /// be woken for it, and would wake this one.
  void after(duration delay, caf::strong_actor_ptr to, caf::mailbox_element_ptr message);
  /// Handles what waits, a while; on the home's thread.
  void run();
  /// Its thread is gone: leaves what waits, and all that comes, to the workers. Idempotent.
  void close();

private:
  class outside;
  class inside;
  void take(caf::resumable* job);
  /// Puts what waits into `turn_`; false: nothing does, and the next job wakes.
  bool begin_turn();
  void ring(); // what was to be delivered by now
  /// With the lock held. Nothing is done if the thread is woken by then anyway.
  void wake_by(caf::actor_clock::time_point due, caf::actor_clock::time_point now);

  caf::actor_system& system_;
  std::unique_ptr<outside> door_;
  std::unique_ptr<inside> unit_;
  std::vector<caf::resumable*> turn_; // on the home's thread; with a reference each

  std::mutex mutex_; // of what follows
  waker wake_;
  std::vector<caf::resumable*> waiting_; // with a reference each
  bool awake_ = false;
  struct later {
    caf::strong_actor_ptr to;
    caf::mailbox_element_ptr message;
  };
  std::multimap<caf::actor_clock::time_point, later> later_;
  std::set<caf::actor_clock::time_point> wakes_; // that were ordered and are still to come
};

} // namespace troupe::kernel
