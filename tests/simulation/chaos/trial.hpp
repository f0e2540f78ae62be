// One chaos run on a simulated cluster of its own.
#pragma once

#include "actors/chaos/run/run.hpp"
#include "tests/simulation/report.hpp"

namespace troupe::sim {

struct planted_bug;

struct trial {
  chaos::scenario scenario;
  chaos::run_options with;          // its seed is the cluster's too; `observe` is set here
  const planted_bug* bug = nullptr; // null: none
  bool verbose = false;             // events are printed as they happen
  std::string show{};               // changes of keys that contain it are printed; empty: none
};

struct trial_result {
  chaos::outcome seen; // through the API
  report inside;       // by the simulation's own checks, with the trace's hash
  bool clean() const { return seen.verdict == chaos::verdict::held && inside.clean(); }
};

/// The same trial gives the same result.
trial_result run_trial(trial what);

} // namespace troupe::sim
