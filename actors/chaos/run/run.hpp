// One run of a scenario: prepare, faults by the seed's schedule, heal, settle, judge, clean up.
#pragma once

#include "actors/chaos/model/observer.hpp"

#include <set>

namespace troupe::chaos {

struct run_options {
  std::string id; // see outcome::id
  std::uint64_t seed = 1;
  std::optional<std::set<std::uint32_t>> only{}; // numbers of the faults to do; none: all
  bool majority = false;                         // the user agrees that a majority may be taken
  bool keep = false;                             // its namespace stays
  std::string spare{};                           // a master that is never a victim: the run's host
  std::string repeat{};                          // see outcome::repeat
  std::string console{};                         // see outcome::console
  /// Makes the parts that load and check; observers/all.hpp has the usual ones.
  std::function<observers(stage&)> observe;
  std::function<void(const event&)> on_event{}; // for progress; may be null
};

class run {
public:
  run() = default;
  run(const run&) = delete;
  run& operator=(const run&) = delete;
  virtual ~run() = default;
  /// No more faults; it heals, settles and judges as usual.
  virtual void stop() = 0;
  virtual const outcome& so_far() const = 0;
};

/// Calls `ended` once, whatever the cluster does. The faults end early when an invariant breaks.
/// `on` must call nothing back once the run is destroyed.
std::unique_ptr<run> start_run(world& on, scenario what, run_options with,
                               std::function<void(const outcome&)> ended);

} // namespace troupe::chaos
