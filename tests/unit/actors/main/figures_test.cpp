// The cores of a process, and the actors that `troupe status` calls behind.
#include "actors/main/commands/behind.hpp"
#include "actors/main/process/cores.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <filesystem>
#include <fstream>
#include <map>
#include <unistd.h>

namespace troupe::program {
namespace {

/// `groups`: /proc/self/cgroup. `files`: below /sys/fs/cgroup.
std::uint32_t limit_with(const std::string& groups,
                         const std::map<std::string, std::string>& files) {
  namespace fs = std::filesystem;
  auto root = fs::temp_directory_path() / ("troupe-cores-" + std::to_string(getpid()));
  auto write = [](const fs::path& to, const std::string& text) {
    fs::create_directories(to.parent_path());
    std::ofstream{to} << text << "\n";
  };
  write(root / "proc/self/cgroup", groups);
  for (const auto& [name, text] : files)
    write(root / "sys/fs/cgroup" / name, text);
  auto out = cpu_limit(root).value_or(0);
  fs::remove_all(root);
  return out;
}

TEST_CASE("cores: the lowest limit on the way to the root counts, rounded up") {
  CHECK(limit_with("0::/a/b", {{"a/b/cpu.max", "max 100000"}}) == 0);
  CHECK(limit_with("0::/a/b", {{"a/b/cpu.max", "250000 100000"}}) == 3);
  CHECK(limit_with("0::/a/b", {{"a/b/cpu.max", "800000 100000"}, {"a/cpu.max", "4000 1000"}}) == 4);
  CHECK(limit_with("0::/", {{"cpu.max", "1000 100000"}}) == 1); // in a container
  CHECK(limit_with("0::/a", {{"b/cpu.max", "1000 100000"}}) == 0);
  const std::map<std::string, std::string> v1{{"cpu/a/cpu.cfs_quota_us", "200000"},
                                              {"cpu/a/cpu.cfs_period_us", "100000"},
                                              {"cpu/cpu.cfs_quota_us", "-1"},
                                              {"cpu/cpu.cfs_period_us", "100000"}};
  CHECK(limit_with("5:memory:/m\n4:cpu,cpuacct:/a\n0::/u", v1) == 2);
  CHECK(limit_with("5:cpuset:/a\n4:cpu:/", v1) == 0);
  CHECK(limit_with("0::/a", {{"a/cpu.max", "5 0"}}) == 0);
  CHECK(limit_with("nonsense", {}) == 0);
}

TEST_CASE("cores: threads follow them unless a number is given") {
  CHECK(actor_threads_for(2, 1) == 2);
  CHECK(actor_threads_for(2, 6) == 6);
  CHECK(actor_threads_for(2, 128) == 16);
  CHECK(actor_threads_for(1, 8) == 1);
  CHECK(actor_threads_for(32, 8) == 32);
  CHECK(io_threads_for(2, 4) == 2);
  CHECK(io_threads_for(2, 12) == 6);
  CHECK(io_threads_for(3, 12) == 3);
}

TEST_CASE("status: those furthest behind are named first") {
  using nlohmann::json;
  auto row = [](const std::string& path, int ms) {
    return json{{"process", "master-1"}, {"path", path}, {"mailbox", 7}, {"behind_ms", ms}};
  };
  json all{row("calm", 249), row("hub", 250), row("api/worker-0", 3200), {{"path", "old"}}};
  CHECK(behind_lines(behind_of(all))
        == "BEHIND master-1/api/worker-0: 7 in its mailbox, the oldest for 3200 ms\n"
           "BEHIND master-1/hub: 7 in its mailbox, the oldest for 250 ms\n");
  for (int i = 0; i < 6; ++i)
    all.push_back(row("\033[2J", 300));
  auto lines = behind_lines(behind_of(all));
  CHECK(lines.ends_with("BEHIND and 3 more\n"));
  CHECK(lines.find('\033') == std::string::npos);
  CHECK(behind_of(json::array()) == json::array());
}

} // namespace
} // namespace troupe::program
