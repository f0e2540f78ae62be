// The faults of a run with their times, fixed by the seed before it begins.
#pragma once

#include "actors/chaos/model/scenario.hpp"

namespace troupe::chaos {

inline constexpr std::size_t most_faults = 100'000; // of one run

struct planned_fault {
  std::uint32_t number = 0; // from 1
  std::size_t rule = 0;     // its index in scenario::faults
  duration at{};            // after the start, before scenario::lasts
  duration lasts{};
  std::uint64_t draw = 0; // chooses its victim
  bool operator==(const planned_fault&) const = default;
};

/// By time. A longer scenario::lasts only appends. A rule without `at` begins at a random point of
/// its first interval. Fails with bad_request when there would be more than most_faults.
result<std::vector<planned_fault>> schedule_of(const scenario& what, std::uint64_t seed);

} // namespace troupe::chaos
