#include "runtime/usage/counters.hpp"

#include "runtime/host/files.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <limits>
#include <set>
#include <sstream>
#include <unistd.h>

namespace troupe::usage {
namespace {

using runtime::text_of;

bool is_there(const std::string& path) { return access(path.c_str(), F_OK) == 0; }

/// "max" and "-1" are 0.
std::uint64_t number(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  std::uint64_t out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

/// Of the line "KEY NUMBER".
std::uint64_t entry(std::string_view text, const std::string& key) {
  if (text.starts_with(key + ' '))
    return number(text.substr(key.size()));
  auto at = text.find('\n' + key + ' ');
  return at == std::string_view::npos ? 0 : number(text.substr(at + 1 + key.size()));
}

} // namespace

kernel_files::kernel_files(std::string cgroups, std::string proc)
    : cgroups_(std::move(cgroups))
    , proc_(std::move(proc))
    , unified_(is_there(cgroups_ + "/cgroup.controllers")) {}

std::string kernel_files::folder(const char* controller, const std::string& group) const {
  return (unified_ ? cgroups_ : cgroups_ + '/' + controller) + group + '/';
}

std::optional<counters> kernel_files::of_group(const std::string& group, detail how) const {
  counters out;
  auto memory = folder("memory", group);
  auto stat = text_of(memory + "memory.stat");
  std::string all = unified_ ? "" : "total_"; // with the groups below
  out.memory = number(text_of(memory + (unified_ ? "memory.current" : "memory.usage_in_bytes")));
  out.working_set = out.memory - std::min(out.memory, entry(stat, all + "inactive_file"));
  out.rss = entry(stat, unified_ ? "anon" : "total_rss");
  out.cache = entry(stat, unified_ ? "file" : "total_cache");
  out.faults = entry(stat, all + "pgfault");
  out.major_faults = entry(stat, all + "pgmajfault");
  if (how == detail::all)
    add_limits(group, out);
  auto cpu = text_of(folder("cpuacct", group) + (unified_ ? "cpu.stat" : "cpuacct.usage"));
  if (cpu.empty()) // read last: so it was there for all the rest
    return std::nullopt;
  out.cpu = unified_ ? entry(cpu, "usage_usec") * 1000 : number(cpu);
  return out;
}

void kernel_files::add_limits(const std::string& group, counters& to) const {
  constexpr auto unlimited = std::uint64_t{1} << 62U; // version 1 says nearly 2^63
  auto memory = folder("memory", group);
  auto limit = number(text_of(memory + (unified_ ? "memory.max" : "memory.limit_in_bytes")));
  to.memory_limit = limit < unlimited ? limit : 0;
  to.oom_kills =
    entry(text_of(memory + (unified_ ? "memory.events" : "memory.oom_control")), "oom_kill");
  auto cpu = folder("cpu", group);
  auto quota = text_of(cpu + (unified_ ? "cpu.max" : "cpu.cfs_quota_us"));
  to.quota = number(quota);
  to.period =
    number(unified_ ? quota.substr(quota.find(' ') + 1) : text_of(cpu + "cpu.cfs_period_us"));
  auto stat = text_of(cpu + "cpu.stat");
  to.periods = entry(stat, "nr_periods");
  to.throttled_periods = entry(stat, "nr_throttled");
  to.throttled = unified_ ? entry(stat, "throttled_usec") * 1000 : entry(stat, "throttled_time");
  to.threads = number(text_of(folder("pids", group) + "pids.current"));
}

std::string kernel_files::container_group(const std::string& pod_group,
                                          const std::string& id) const {
  if (id.empty() || id.find_first_of("/.") != std::string::npos)
    return {};
  for (const auto& name :
       {id, "cri-containerd-" + id + ".scope", "crio-" + id + ".scope", "crio-" + id})
    if (auto group = pod_group + '/' + name; is_there(folder("cpuacct", group)))
      return group;
  return {};
}

counters kernel_files::of_machine() const {
  counters out;
  std::istringstream times{text_of(proc_ + "/stat")};
  std::string title;
  std::array<std::uint64_t, 7> ticks{};
  times >> title;
  for (auto& one : ticks)
    times >> one;
  auto [user, nice, system, idle, waiting, irq, soft_irq] = ticks;
  out.cpu = (user + nice + system + irq + soft_irq) * (1'000'000'000 / sysconf(_SC_CLK_TCK));
  auto bytes = [text = text_of(proc_ + "/meminfo")](const char* key) {
    return entry(text, key) * 1024;
  };
  out.memory_limit = bytes("MemTotal:");
  out.working_set = out.memory_limit - bytes("MemAvailable:");
  out.memory = std::max(out.memory_limit - bytes("MemFree:"), out.working_set);
  out.rss = bytes("AnonPages:");
  out.cache = bytes("Cached:");
  auto events = text_of(proc_ + "/vmstat");
  out.faults = entry(events, "pgfault");
  out.major_faults = entry(events, "pgmajfault");
  out.oom_kills = entry(events, "oom_kill");
  auto load = text_of(proc_ + "/loadavg"); // 0.1 0.1 0.1 RUNNING/ALL PID
  out.threads = number(load.substr(load.find('/') + 1));
  return out;
}

std::string kernel_files::first_process(const std::string& group) const {
  return std::to_string(number(text_of(folder("cpuacct", group) + "cgroup.procs")));
}

bool kernel_files::has_clients(const std::string& group) const {
  const auto tables = proc_ + '/' + first_process(group) + "/net/";
  std::set<std::string> listening; // ports, in hexadecimal
  std::set<std::string> connected;
  for (const auto* table : {"tcp", "tcp6"}) {
    std::ifstream lines{tables + table};
    std::string slot;
    std::string here; // ADDRESS:PORT
    std::string there;
    std::string state;
    while (lines >> slot >> here >> there >> state) {
      lines.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
      const auto port = here.find(':') + 1;
      const bool open =
        state == "01" || state == "03" || state == "08"; // also SYN_RECV, CLOSE_WAIT
      if (state == "0A")
        listening.insert(here.substr(port));
      else if (open && here.compare(0, port, there, 0, port) != 0)
        connected.insert(here.substr(port));
    }
  }
  return std::ranges::any_of(listening, [&](const auto& port) { return connected.contains(port); });
}

std::vector<interface> kernel_files::interfaces(const std::string& group) const {
  auto process = group.empty() ? "self" : first_process(group);
  std::istringstream lines{text_of(proc_ + '/' + process + "/net/dev")};
  std::vector<interface> out;
  for (std::string line; std::getline(lines, line);) {
    std::ranges::replace(line, ':', ' ');
    std::istringstream words{line};
    std::string name;
    std::array<std::uint64_t, 12> n{};
    words >> name;
    for (auto& one : n)
      words >> one;
    if (words && name != "lo" && !name.starts_with("veth"))
      out.push_back({name, {n[0], n[1], n[2], n[3]}, {n[8], n[9], n[10], n[11]}});
  }
  return out;
}

} // namespace troupe::usage
