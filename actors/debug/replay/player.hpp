// Runs a controller on the steps of a recording: no cluster, no clock, no thread. Each step gets
// what was recorded, whatever the steps before gave this time.
#pragma once

#include "actors/debug/replay/file.hpp"
#include "actors/debug/replay/subjects.hpp"

namespace troupe::debug {

struct played {
  std::size_t number = 0; // from 1
  json step;              // as recorded
  json out;               // what this program gave; null: the step is no call

  bool differs() const { return !out.is_null() && out != step.at("out"); }
};

/// `each` sees every step, and ends the run with false. `make` is null for an actor that cannot be
/// replayed, which has only messages. Fails with invalid, naming the step that is damaged.
result<void> play(const script& what, const subject* make,
                  const std::function<bool(const played&)>& each);

} // namespace troupe::debug
