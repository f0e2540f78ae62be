// What two looks at the actors of a process say of each. Pure.
#pragma once

#include "actors/kernel/debug/vitals.hpp"

namespace troupe::debug {

inline constexpr duration stuck_after = 2s;     // in one message
inline constexpr duration slow_handling = 50ms; // of a message, on average
inline constexpr duration slow_waiting = 250ms; // in the mailbox, on average

struct health {
  std::string state = "ok"; // or slow, stuck
  std::string why;          // empty when it is ok
  double rate = 0;          // messages a second
  double busy = 0;          // share of the time at work, 0 to 1
  duration handling{};      // of a message, on average
  duration waiting{};       // likewise
};

/// One for each of `now`. `window`: between the two looks, above 0.
std::vector<health> health_of(const std::vector<kernel::vitals>& before,
                              const std::vector<kernel::vitals>& now, duration window);

/// In milliseconds, to the microsecond.
inline double in_ms(duration span) {
  auto whole = std::chrono::duration_cast<std::chrono::microseconds>(span);
  return std::chrono::duration<double, std::milli>{whole}.count();
}

} // namespace troupe::debug
