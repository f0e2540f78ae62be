// What one question may cost. inquire() holds every question to it; an answer that met a limit says
// so (docs/adr/0034).
#pragma once

#include "config/base/clock.hpp"

#include <cstddef>
#include <functional>

namespace troupe::why {

struct limits {
  std::size_t read_bytes = 0; // of all answers of the API; one read may take 3/4 of what is left
  std::size_t held_bytes = 0; // of memory, for the objects that were read; likewise
  std::size_t requests = 0;   // to the API; each page of a list is one
  duration time{};            // for reading and explaining together
};
inline constexpr limits on_master{
  .read_bytes = 48U << 20U, .held_bytes = 64U << 20U, .requests = 200, .time = 10s};
inline constexpr limits in_command{
  .read_bytes = 1U << 30U, .held_bytes = 512U << 20U, .requests = 1000, .time = 60s};

inline constexpr std::size_t most_owners = 8;     // above an object, that a field is followed to
inline constexpr std::size_t most_lines = 100;    // of each part of an answer
inline constexpr std::size_t longest_line = 2000; // bytes

/// Thrown by time_limit::keep().
struct out_of_time {};

/// Travels with the facts. Looking objects up among them keeps it; a loop that multiplies the sizes
/// of two objects has to call keep() itself.
class time_limit {
public:
  /// No limit.
  time_limit() = default;
  explicit time_limit(std::function<bool()> is_over) : is_over_(std::move(is_over)) {}

  /// Throws out_of_time once `is_over` says so. Cheap: it asks once in many calls.
  void keep() const {
    constexpr unsigned calls_between_checks = 64;
    if (is_over_ && ++calls_ % calls_between_checks == 0 && is_over_())
      throw out_of_time{};
  }

private:
  std::function<bool()> is_over_;
  mutable unsigned calls_ = 0;
};

} // namespace troupe::why
