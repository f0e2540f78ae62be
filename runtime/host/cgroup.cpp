#include "runtime/host/cgroup.hpp"

#include "runtime/host/systemd.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <linux/magic.h>
#include <mutex>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>
#include <vector>

namespace troupe::runtime {

namespace {

namespace fs = std::filesystem;

constexpr auto root = "/sys/fs/cgroup";

bool is_mount_of(const char* path, long magic) {
  struct statfs found {};
  return statfs(path, &found) == 0 && found.f_type == magic;
}

/// The mounted hierarchies, without the symbolic links among them (cpu -> cpu,cpuacct).
std::vector<fs::path> find_hierarchies() {
  if (is_mount_of(root, CGROUP2_SUPER_MAGIC))
    return {root};
  std::vector<fs::path> out;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(root, error))
    if (!entry.is_symlink(error) && entry.is_directory(error)
        && (is_mount_of(entry.path().c_str(), CGROUP_SUPER_MAGIC)
            || is_mount_of(entry.path().c_str(), CGROUP2_SUPER_MAGIC)))
      out.push_back(entry.path());
  return out;
}

const std::vector<fs::path>& hierarchies() {
  static const auto all = find_hierarchies();
  return all;
}

result<void> remove_below(const fs::path& directory) {
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(directory, error))
    if (entry.is_directory(error))
      CHECK_RETURN(remove_below(entry.path()));
  if (rmdir(directory.c_str()) != 0 && errno != ENOENT)
    return system_failure("remove " + directory.string(), errno);
  return {};
}

void kill_below(const fs::path& directory) {
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(directory, error))
    if (entry.is_directory(error))
      kill_below(entry.path());
  std::ifstream members(directory / "cgroup.procs");
  for (pid_t pid = 0; members >> pid;)
    if (pid > 0) // 0: of another PID namespace
      kill(pid, SIGKILL);
}

constexpr std::int64_t least_shares = 2;
constexpr std::int64_t most_shares = 262144;

/// The two versions' scales, as runtimes convert them: 2 to 262144, and 1 to 10000.
std::int64_t weight_of(std::int64_t shares) {
  return 1 + (shares - least_shares) * 9999 / (most_shares - least_shares);
}
std::int64_t shares_of(std::int64_t weight) {
  return least_shares + (weight - 1) * (most_shares - least_shares) / 9999;
}

std::int64_t number_in(const fs::path& file) {
  std::int64_t out = 0;
  std::ifstream(file) >> out;
  return out;
}

result<void> put(const fs::path& file, const std::string& value) {
  std::error_code error;
  if (!fs::exists(file, error))
    return {};
  std::ofstream out(file);
  out << value;
  if (!out.flush())
    return system_failure("write " + value + " to " + file.string(), errno);
  return {};
}

std::int64_t shares_below(const fs::path& group) {
  std::int64_t sum = 0;
  std::error_code error;
  if (!fs::exists(group / "cpu.shares", error) && !fs::exists(group / "cpu.weight", error))
    return sum;
  for (const auto& entry : fs::directory_iterator(group, error)) {
    if (fs::exists(entry.path() / "cgroup.procs", error) && entry.hard_link_count(error) == 2)
      continue; // no container is below it: a pod that has finished
    if (fs::exists(entry.path() / "cpu.shares", error))
      sum += number_in(entry.path() / "cpu.shares");
    else if (fs::exists(entry.path() / "cpu.weight", error))
      sum += shares_of(number_in(entry.path() / "cpu.weight"));
  }
  return sum;
}

std::string or_max(std::int64_t limit) { return limit < 0 ? "max" : std::to_string(limit); }

/// systemd writes what it believes over a slice's files, at the latest when it is reloaded.
void tell_systemd(const group_to_limit& what) {
  auto unified = hierarchies() == std::vector<fs::path>{root};
  auto shares = what.sum_of_parts
                  ? shares_below(std::string{root} + (unified ? "" : "/cpu") + what.path)
                  : what.cpu_shares;
  std::map<std::string, std::int64_t> values{{"MemoryMax", what.memory_bytes},
                                             {"TasksMax", what.pids}};
  // It keeps whole percents.
  values["CPUQuotaPerSecUSec"] = what.cpu_quota < 0 ? -1 : (what.cpu_quota + 999) / 1000 * 10000;
  if (shares != 0 || what.sum_of_parts) {
    shares = std::clamp(shares, least_shares, most_shares);
    values[unified ? "CPUWeight" : "CPUShares"] = unified ? weight_of(shares) : shares;
  }
  std::erase_if(values, [](const auto& one) { return one.second == 0; });
  if (auto told = set_slice(fs::path(what.path).filename(), values); !told)
    std::cerr << "troupe: " + told.error().message + "\n"; // the files hold for now
}

} // namespace

result<void> limit_cgroup_in(const std::string& hierarchy, const group_to_limit& what) {
  fs::path group = hierarchy + what.path;
  auto shares = what.sum_of_parts ? shares_below(group) : what.cpu_shares;
  if (shares != 0 || what.sum_of_parts) {
    shares = std::clamp(shares, least_shares, most_shares);
    // No reason to keep a pod from running.
    (void)put(group / "cpu.shares", std::to_string(shares));
    (void)put(group / "cpu.weight", std::to_string(weight_of(shares)));
  }
  if (what.cpu_quota != 0) {
    CHECK_RETURN(put(group / "cpu.cfs_quota_us", std::to_string(what.cpu_quota)));
    CHECK_RETURN(put(group / "cpu.max", or_max(what.cpu_quota) + " 100000"));
  }
  if (what.memory_bytes != 0) {
    CHECK_RETURN(put(group / "memory.limit_in_bytes", std::to_string(what.memory_bytes)));
    CHECK_RETURN(put(group / "memory.max", or_max(what.memory_bytes)));
  }
  if (what.pids != 0)
    CHECK_RETURN(put(group / "pids.max", or_max(what.pids)));
  for (const auto& [size, bytes] : what.huge_pages) {
    CHECK_RETURN(put(group / ("hugetlb." + size + ".limit_in_bytes"), std::to_string(bytes)));
    CHECK_RETURN(put(group / ("hugetlb." + size + ".max"), or_max(bytes)));
  }
  return {};
}

machine examine_machine() {
  machine out;
  if (!is_mount_of(root, CGROUP2_SUPER_MAGIC))
    out.cgroups = is_mount_of("/sys/fs/cgroup/unified", CGROUP2_SUPER_MAGIC)
                    ? cgroup_layout::hybrid
                    : cgroup_layout::legacy;
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("CapEff:")) {
      auto capabilities = std::strtoull(line.c_str() + 7, nullptr, 16);
      out.may_lower_oom_score = ((capabilities >> 24) & 1) != 0; // CAP_SYS_RESOURCE
    }
  std::string controllers;
  std::getline(std::ifstream{fs::path(root) / "cgroup.controllers"}, controllers);
  out.limits_huge_pages = controllers.find("hugetlb") != std::string::npos
                          || is_mount_of("/sys/fs/cgroup/hugetlb", CGROUP_SUPER_MAGIC);
  std::ifstream apparmor("/sys/module/apparmor/parameters/enabled");
  out.apparmor = apparmor.get() == 'Y';
  return out;
}

result<void> make_cgroup(const std::string& path) {
  for (const auto& hierarchy : hierarchies()) {
    std::error_code error;
    fs::create_directories(fs::path(hierarchy.string() + path), error);
    if (error)
      return failure{reason::internal,
                     "make " + hierarchy.string() + path + ": " + error.message()};
  }
  return {};
}

result<void> limit_cgroup(const group_to_limit& what) {
  static std::mutex summing; // else an older sum may be written last
  auto alone = what.sum_of_parts ? std::unique_lock{summing} : std::unique_lock<std::mutex>{};
  for (const auto& hierarchy : hierarchies())
    CHECK_RETURN(limit_cgroup_in(hierarchy, what));
  if (what.path.ends_with(".slice"))
    tell_systemd(what);
  return {};
}

result<void> remove_cgroup(const std::string& path) {
  result<void> out;
  for (const auto& hierarchy : hierarchies()) {
    auto removed = remove_below(hierarchy.string() + path);
    if (!removed && out)
      out = removed;
  }
  if (path.ends_with(".slice"))
    (void)remove_slice(fs::path(path).filename()); // it may never have been made
  return out;
}

void kill_cgroup(const std::string& path) {
  for (const auto& hierarchy : hierarchies())
    kill_below(hierarchy.string() + path);
}

void remove_unused_cgroups(std::string path) {
  for (; path.size() > 1; path.erase(path.rfind('/')))
    for (const auto& hierarchy : hierarchies()) {
      std::error_code in_use;
      fs::remove(hierarchy.string() + path, in_use);
    }
}

} // namespace troupe::runtime
