// How long the masters wait for a stalled leader (docs/adr/0043). Pure.
#pragma once

#include "config/base/clock.hpp"

#include <algorithm>
#include <cstdint>

namespace troupe::storage {

/// In election timeouts, at least one. The more objects a new leader must read, the longer a stall
/// that is cheaper than an election. `timeout` is positive.
constexpr std::uint32_t patience(std::uint64_t objects, duration timeout) {
  constexpr std::uint64_t objects_per_timeout = 20'000;
  constexpr duration longest = std::chrono::seconds{1};
  const auto most = static_cast<std::uint64_t>(std::max<duration::rep>(longest / timeout, 1));
  return static_cast<std::uint32_t>(std::min(1 + objects / objects_per_timeout, most));
}

} // namespace troupe::storage
