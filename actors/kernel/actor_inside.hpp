// Inside of the kernel: what an actor knows of the messages in its mailbox and of its open asks.
#pragma once

#include "actors/kernel/actor.hpp"
#include "actors/kernel/debug/tap.hpp"
#include "actors/kernel/dispatch.hpp"
#include "actors/kernel/trace/trace_ring.hpp"
#include "config/base/effort.hpp"

#include <caf/actor_clock.hpp>

#include <atomic>
#include <set>
#include <unordered_map>
#include <vector>

namespace troupe::kernel {

/// Held for some ten instructions; yields when its holder was preempted.
class spin_lock {
public:
  void lock() {
    if (flag_.test_and_set(std::memory_order_acquire)) [[unlikely]]
      wait();
  }
  void unlock() { flag_.clear(std::memory_order_release); }

private:
  void wait();

  std::atomic_flag flag_;
};

/// What was known when a message was sent: CAF's mailbox element has no place for it.
struct note {
  const caf::mailbox_element* message = nullptr;
  cause_id cause{};
  trace::path_id sender = 0;
  bool skipped = false;
  std::int64_t enqueued = 0;
};

/// Notes in the order of the mailbox. Nearly always the first is asked for.
class note_queue {
public:
  void push(const note& n);
  /// Removes the note of a message; false if there is none.
  bool take(const caf::mailbox_element* message, note& out);
  /// When the oldest was sent; 0: there is none.
  std::int64_t oldest() const {
    return first_.message ? first_.enqueued : count_ > 0 ? ring_[head_].enqueued : 0;
  }
  void clear() {
    first_ = {};
    count_ = 0;
  }

private:
  std::uint32_t count_ = 0; // in the ring
  std::uint32_t head_ = 0;
  note first_;             // most mailboxes never hold more; without a message: none
  std::vector<note> ring_; // those behind it; a power of two
};

/// An actor's time, in ns. Written by the actor alone.
struct work_times {
  std::atomic<std::int64_t> worked{0};
  std::atomic<std::int64_t> waited{0};
  std::atomic<std::int64_t> since{0}; // of the message at hand; 0: none
  std::atomic<const std::type_info*> type{nullptr};

  void begin(const trace::record& r) {
    since.store(r.started, std::memory_order_relaxed);
    type.store(r.type.rtti, std::memory_order_relaxed);
  }
  void end(const trace::record& r) {
    constexpr auto relaxed = std::memory_order_relaxed;
    since.store(0, relaxed);
    worked.store(worked.load(relaxed) + (r.ended - r.started), relaxed);
    if (r.enqueued != 0)
      waited.store(waited.load(relaxed) + (r.started - r.enqueued), relaxed);
  }
};

/// An actor's share of its threads' effort. Written by the actor alone.
struct work_counts {
  std::atomic<std::uint64_t> visited{0};
  std::atomic<std::uint64_t> parsed{0};
  std::atomic<std::uint64_t> allocated{0};

  /// Adds what this thread has spent since it had spent `before`.
  void add_since(const effort::counts& before) {
    constexpr auto relaxed = std::memory_order_relaxed;
    const auto& now = effort::spent;
    visited.store(visited.load(relaxed) + now.visited - before.visited, relaxed);
    parsed.store(parsed.load(relaxed) + now.parsed - before.parsed, relaxed);
    allocated.store(allocated.load(relaxed) + now.allocated - before.allocated, relaxed);
  }
};

/// Where messages go while an actor has a tap.
struct diversion {
  std::function<void()> wake;
  std::vector<caught_message> caught;
  bool leaving = false;
};
enum class tapping : std::uint8_t { none, caught, passed };

/// What each message touches comes first, in three cache lines.
struct alignas(64) actor_core::inside {
  using time_point = caf::actor_clock::time_point;
  struct open_ask {
    time_point due;
    detail::response_callback callback;
  };

  std::vector<detail::object_probe> probes;
  trace::recorder::ring* ring = nullptr;
  trace::path_id path = 0;
  spin_lock lock;                 // notes, timers and the tap: senders and the actor
  std::atomic<bool> noted{false}; // since recording was last found off
  std::atomic<bool> ended{false};
  std::atomic<bool> watched{false}; // by a witness or a listener
  std::atomic<std::uint64_t> waiting{0};
  std::atomic<std::uint64_t> handled{0};
  /// While fewer wait, a message enters without a closer look: the mailbox's limit; 0 with a tap.
  std::atomic<std::uint64_t> unchecked{0};

  note_queue notes;
  work_times work;
  work_counts counted;
  std::optional<turn_ticket> turn; // always set
  std::unordered_map<const caf::mailbox_element*, cause_id> timers; // under way, with their causes
  std::shared_ptr<diversion> tapped;                                // null: no tap

  // Only the actor itself.
  std::unordered_map<std::uint64_t, open_ask> asks; // by response id
  std::set<std::pair<time_point, std::uint64_t>> deadlines;
  time_point armed = time_point::max(); // when the next deadline_tick comes

  /// Hands a message to the tap, if there is one and it does not come from there.
  tapping divert(caf::mailbox_element_ptr& message, kernel::process& in);
  envelope envelope_of(const actor_core& self, const caf::mailbox_element& message, cause_id cause,
                       trace::path_id sender) const;
  /// Tells those who watch of the message at hand.
  void show(const actor_core& self, const caf::mailbox_element& message) const;

  /// While nothing is recorded nobody takes them, and a later message may get the same address.
  void forget_notes();

  /// Opens an ask; true when a tick has to be scheduled at its deadline.
  bool open(std::uint64_t response, time_point due);
  /// Closes one; the empty function when it was not open.
  detail::response_callback close(std::uint64_t response);
};

/// The earliest deadline of an actor's asks has come.
struct deadline_tick {
  using local_only = void;
};

} // namespace troupe::kernel
