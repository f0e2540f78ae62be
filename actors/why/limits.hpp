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

/// Thrown by keep_time().
struct out_of_time {};

/// While it lives, keep_time() on this thread throws out_of_time once `is_over` says so. Every look
/// into an object calls that, so no loop over objects can outlast the limit, whoever wrote it.
class time_limit {
public:
  explicit time_limit(std::function<bool()> is_over);
  time_limit(const time_limit&) = delete;
  time_limit& operator=(const time_limit&) = delete;
  ~time_limit();

private:
  friend void keep_time();
  std::function<bool()> is_over_;
  unsigned looks_ = 0;
};
/// Cheap: it asks once in many calls. Does nothing without a time_limit.
void keep_time();

} // namespace troupe::why
