// Inside of the kernel: the threads that run actors, in place of CAF's scheduler. They share one
// queue in which urgent actors go first, a turn is bounded by time, and timers that are due close
// to each other cost one wake-up.
#pragma once

#include <caf/actor_clock.hpp>
#include <caf/execution_unit.hpp>
#include <caf/resumable.hpp>

#include <atomic>
#include <chrono>
#include <list>
#include <optional>

namespace troupe::kernel {

class dispatcher; // dispatch.cpp

/// An actor's place among those that wait for a thread. Thread-safe.
class turn_ticket final : public caf::execution_unit {
public:
  explicit turn_ticket(caf::actor_system& system);

  /// False in the simulation, which has a scheduler of its own.
  bool counts() const { return of_ != nullptr; }
  void exec_later(caf::resumable* job) override;
  /// The actor goes first until `calm` has been called as often.
  void hurry();
  void calm() { urgent_.fetch_sub(1, std::memory_order_relaxed); }

private:
  friend class dispatcher;
  struct waiting {
    caf::resumable* job;
    turn_ticket* ticket; // null: it is one of CAF's own
  };

  dispatcher* of_;
  std::atomic<std::uint32_t> urgent_{0};
  std::optional<std::list<waiting>::iterator> ordinary_; // under the dispatcher's lock
};

/// After so long an actor takes no further message before others have had their turn.
inline constexpr std::chrono::milliseconds longest_turn{2};

/// Lets it handle messages until it has none, has handled 50, or `longest_turn` is over.
caf::resumable::resume_result take_turn(caf::resumable& job, caf::execution_unit& unit);

/// When a timer that is set `now` for `due` fires: later by at most a sixteenth of its delay and
/// 34 ms, at an instant that it shares with others.
caf::actor_clock::time_point shared_instant(caf::actor_clock::time_point due,
                                            caf::actor_clock::time_point now);

} // namespace troupe::kernel
