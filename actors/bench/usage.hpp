// What processes have used, as the kernel says.
#pragma once

#include "config/base/result.hpp"

#include <cstdint>
#include <sys/types.h>

namespace troupe::bench {

/// CPU seconds, user and system, of all its threads so far.
result<double> cpu_seconds(pid_t of);

struct memory {
  std::uint64_t rss_bytes = 0;
  std::uint64_t pss_bytes = 0;
};
result<memory> memory_of(pid_t of);

/// The most physical memory it has had since the last forget_peak() (or its start), in bytes.
result<std::uint64_t> peak_of(pid_t of);
result<void> forget_peak(pid_t of);

} // namespace troupe::bench
