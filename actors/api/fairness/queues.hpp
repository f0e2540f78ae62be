// The queues of one priority level: each flow is dealt a hand of them, waits in the emptiest of its
// hand, and the queues are served fairly. A flow that floods fills its own hand only.
#pragma once

#include "config/base/clock.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <vector>

namespace troupe::fairness {

class level;

/// One request's place: waiting, then holding seats until done.
struct ticket {
  std::uint32_t seats = 1;
  std::uint64_t flow = 0;
  instant arrived{};
  instant deadline{}; // it does not wait longer
  level* of = nullptr;
  enum class place : std::uint8_t { nowhere, waiting, running } where = place::nowhere;
  std::size_t queue = 0;
  std::uint64_t start = 0; // its virtual start
  std::uint64_t id = 0;    // the shell's, to find what it is about
};
using ticket_ptr = std::shared_ptr<ticket>;

/// `hand` different cards of `deck`, by the bits of `hash`.
std::vector<std::uint32_t> deal(std::uint64_t hash, std::uint32_t deck, std::uint32_t hand);

/// Start-time fair queueing: a queue's next request starts, virtually, when the one before it was
/// served; the earliest start goes first, so of queues that always have somebody waiting each is
/// served as many seats as the others. Memory and time follow the queues in use, not their number.
class queue_set {
public:
  queue_set(std::uint32_t queues, std::uint32_t hand, std::uint32_t length);

  /// False: the emptiest queue of the flow's hand is full.
  bool push(const ticket_ptr& t);
  /// Who is next; null: nobody waits.
  const ticket_ptr* front() const;
  ticket_ptr pop();
  /// Takes out those who waited too long.
  std::vector<ticket_ptr> expire(instant now);
  std::size_t waiting() const { return waiting_; }

private:
  struct queue {
    std::deque<ticket_ptr> line;
    std::uint64_t seats = 0;  // of those in line
    std::uint64_t served = 0; // virtual time at which the last one that was let in will be served
  };
  std::map<std::uint32_t, queue> queues_; // those in use, by their number
  std::uint32_t deck_;
  std::uint32_t hand_;
  std::uint32_t length_;
  std::size_t waiting_ = 0;
  std::uint64_t now_ = 0; // virtual: the start of the request served last
  std::uint32_t turn_ = 0;
  std::uint32_t next() const; // requires that somebody waits
  void forget_idle();
};

} // namespace troupe::fairness
