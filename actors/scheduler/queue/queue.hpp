// Pods that wait for a node: by priority, with a pause after each failure. Within one priority,
// workloads take turns, and one that had no pod waiting need not wait for the next round. The pods
// of one workload go by age.
#pragma once

#include "actors/scheduler/picture/intern.hpp"
#include "actors/scheduler/queue/happening.hpp"
#include "config/base/clock.hpp"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace troupe::scheduler {

class queue {
public:
  struct limits {
    duration first_pause = 1s;
    duration longest_pause = 10s;
    duration patience = 5min; // after it an unschedulable pod is tried again, whatever happened
  };
  queue() = default;
  explicit queue(limits l) : limits_(l) {}

  /// A pod that is new, or changed in a way that may make it schedulable: tried at once unless it
  /// is in its pause. A gated one waits until it is added again without its gates. `workload`:
  /// any number that its pods share.
  void add(pod_id p, std::int64_t priority, instant created, bool gated, instant now,
           std::uint64_t workload = 0);
  void remove(pod_id p);
  bool has(pod_id p) const { return entries_.contains(p); }
  /// Whether it is here, and `add` with these would only repeat what is known.
  bool same(pod_id p, std::int64_t priority, bool gated) const;

  /// The most urgent pod, taken out; `pending` keeps how often it was tried.
  std::optional<pod_id> pop(instant now);
  /// After a pop: no node fits, and only `helps` (of happening) can change that.
  void refused(pod_id p, std::uint8_t helps, instant now);
  /// After a pop: something went wrong (a bind was refused): again after its pause.
  void failed(pod_id p, instant now);
  /// After a pop: it has a node.
  void placed(pod_id p) { remove(p); }

  void happened(std::uint8_t what, instant now);

  /// When a pod that waits may be popped; nullopt: none will without something happening.
  std::optional<instant> next() const;
  std::size_t active() const { return active_; }
  std::size_t pausing() const { return pausing_.size(); }
  std::size_t refused() const { return waiting_.size(); }
  std::size_t gated() const { return gated_; }

private:
  enum class place : std::uint8_t { active, pausing, waiting, gated, taken };
  struct entry {
    std::int64_t priority = 0;
    instant created{};
    std::uint64_t workload = 0;
    place where = place::active;
    std::uint32_t attempts = 0;
    instant ready{};   // end of its pause
    instant expires{}; // of waiting
    std::uint8_t helps = 0;
  };
  using timed = std::pair<instant, pod_id>;
  /// The active pods of one workload.
  struct line {
    std::set<timed> pods;    // by age
    std::uint64_t round = 0; // of its next turn
  };
  /// The active pods of one priority.
  struct level {
    std::map<std::uint64_t, line> lines;             // by workload; none is empty
    std::set<std::pair<std::uint64_t, timed>> turns; // of each line, its round and its oldest pod
    std::uint64_t round = 0;                         // of the last turn
    std::size_t joined = 0;                          // lines that were begun in that round
  };
  /// Further ones wait for the next round, so that every round ends.
  static constexpr std::size_t most_joining = 64;

  void activate(pod_id p, const entry& e);
  /// `served`: it had its workload's turn.
  void deactivate(pod_id p, const entry& e, bool served);
  void take_out(pod_id p, entry& e);
  void put(pod_id p, entry& e, place where);
  void try_again(pod_id p, entry& e, instant now);
  void wake(instant now);
  instant pause_end(const entry& e, instant now) const;

  limits limits_;
  std::map<pod_id, entry> entries_;
  std::map<std::int64_t, level> levels_; // by priority; none is empty
  std::size_t active_ = 0;
  std::set<timed> pausing_;
  std::set<timed> waiting_;
  std::map<std::uint8_t, std::set<pod_id>> helped_by_; // the waiting pods, by what may help them
  std::size_t gated_ = 0;
};

} // namespace troupe::scheduler
