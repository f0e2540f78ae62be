#include "actors/bench/usage.hpp"

#include <ctime>
#include <fstream>
#include <string>
#include <unistd.h>

namespace troupe::bench {
namespace {

failure gone(pid_t of) {
  return {.reason = reason::unavailable,
          .message = "measure process " + std::to_string(of) + ": it has ended"};
}

} // namespace

result<double> cpu_seconds(pid_t of) {
  clockid_t its_clock{};
  timespec used{};
  if (of <= 0 || clock_getcpuclockid(of, &its_clock) != 0 || clock_gettime(its_clock, &used) != 0)
    return gone(of);
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

result<memory> memory_of(pid_t of) {
  std::ifstream in{"/proc/" + std::to_string(of) + "/smaps_rollup"};
  memory out;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("Rss:"))
      out.rss_bytes = std::strtoull(line.c_str() + 4, nullptr, 10) * 1024;
    if (line.starts_with("Pss:"))
      out.pss_bytes = std::strtoull(line.c_str() + 4, nullptr, 10) * 1024;
  }
  if (out.rss_bytes == 0)
    return gone(of);
  return out;
}

result<std::uint64_t> peak_of(pid_t of) {
  std::ifstream in{"/proc/" + std::to_string(of) + "/status"};
  for (std::string line; std::getline(in, line);)
    if (line.starts_with("VmHWM:"))
      return std::strtoull(line.c_str() + 6, nullptr, 10) * 1024;
  return gone(of);
}

result<void> forget_peak(pid_t of) {
  std::ofstream out{"/proc/" + std::to_string(of) + "/clear_refs"};
  if (out << "5" << std::flush) // proc(5): the peak becomes what it has now
    return {};
  return gone(of);
}

} // namespace troupe::bench
