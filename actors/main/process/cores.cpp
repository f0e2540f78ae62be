#include "actors/main/process/cores.hpp"

#include <algorithm>
#include <fstream>
#include <sched.h>
#include <thread>

namespace troupe::program {
namespace {

constexpr std::uint32_t usual_threads = 2; // the settings' default

/// A group without a limit says "max" (v2) or -1 (v1).
std::optional<std::uint32_t> limit_of_group(const std::string& directory, bool unified) {
  std::int64_t quota = 0;
  std::int64_t period = 0;
  if (unified) {
    std::ifstream{directory + "/cpu.max"} >> quota >> period;
  } else {
    std::ifstream{directory + "/cpu.cfs_quota_us"} >> quota;
    std::ifstream{directory + "/cpu.cfs_period_us"} >> period;
  }
  if (quota <= 0 || period <= 0)
    return std::nullopt;
  return static_cast<std::uint32_t>(std::min<std::int64_t>((quota - 1) / period + 1, 1 << 20));
}

} // namespace

std::optional<std::uint32_t> cpu_limit(const std::string& root) {
  std::optional<std::uint32_t> lowest;
  std::ifstream groups{root + "/proc/self/cgroup"};
  for (std::string id, controllers, path; std::getline(groups, id, ':')
                                          && std::getline(groups, controllers, ':')
                                          && std::getline(groups, path);) {
    auto unified = controllers.empty();
    if (!unified && ("," + controllers + ",").find(",cpu,") == std::string::npos)
      continue;
    const auto mount = root + (unified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu");
    for (path += '/'; path.starts_with('/');) {
      path.resize(path.rfind('/'));
      if (auto limit = limit_of_group(mount + path, unified))
        lowest = std::min(*limit, lowest.value_or(*limit));
    }
  }
  return lowest;
}

std::uint32_t usable_cores() {
  cpu_set_t allowed;
  CPU_ZERO(&allowed);
  auto cores = sched_getaffinity(0, sizeof allowed, &allowed) == 0
                 ? static_cast<std::uint32_t>(CPU_COUNT(&allowed))
                 : std::thread::hardware_concurrency();
  return std::max(1U, std::min(cores, cpu_limit().value_or(cores)));
}

std::uint32_t actor_threads_for(std::uint32_t given, std::uint32_t cores) {
  return given == usual_threads ? std::clamp(cores, usual_threads, 16U) : given;
}

std::uint32_t io_threads_for(std::uint32_t given, std::uint32_t cores) {
  return given == usual_threads ? std::clamp(cores / 2, usual_threads, 8U) : given;
}

} // namespace troupe::program
