#include "actors/main/upkeep/judges.hpp"

#include "runtime/preflight/judge.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>
#include <system_error>

namespace troupe::upkeep {
namespace {

using checkup::severity;

constexpr std::uint64_t mebibyte = 1U << 20;

checkup::findings judge_disk(const preflight::needs& wanted, const preflight::disk_facts& disk) {
  const auto& dir = wanted.data_dir;
  if (disk.error != 0)
    return {{wanted.containers ? severity::unfit : severity::degraded, "DataDirUnwritable",
             dir + " cannot be written: " + std::generic_category().message(disk.error),
             "see `dmesg` for errors of its disk, and mount it writable"}};
  checkup::findings out;
  if (const auto least = least_free(disk.bytes); disk.free_bytes < least)
    out.push_back({severity::degraded, "DiskAlmostFull",
                   "less than " + std::to_string(least / mebibyte) + " MiB are free for " + dir,
                   "remove files there (`du -xh` shows the large ones), or enlarge the disk"});
  if (constexpr std::uint64_t percent = 100; disk.free_inodes < disk.inodes / percent)
    out.push_back({severity::degraded, "InodesAlmostUsedUp",
                   "less than 1 % of the inodes are free for " + dir,
                   "remove files there (`du -x --inodes` shows where they are)"});
  return out;
}

/// No container starts without these.
bool lacks_runtime(const preflight::needs& wanted, const preflight::facts& seen) {
  return std::ranges::any_of(seen.missing_programs, [&](const std::string& name) {
    return name == wanted.oci_runtime || name == "containerd-shim-runc-v2";
  });
}

} // namespace

std::uint64_t least_free(std::uint64_t bytes) {
  return std::clamp(bytes / 20, 256 * mebibyte, 2048 * mebibyte);
}

checkup::findings judge_machine(const preflight::needs& wanted, const preflight::facts& seen) {
  static const std::map<std::string_view, const char*> reasons{{"runtime", "RuntimeIncomplete"},
                                                               {"swap", "SwapIsOn"},
                                                               {"cgroups", "CgroupsUnusable"},
                                                               {"clock", "ClockNotSet"}};
  auto out = judge_disk(wanted, seen.disk);
  for (const auto& one : preflight::judge(wanted, seen)) {
    if (one.is != preflight::verdict::fail || !reasons.contains(one.check))
      continue;
    const bool unfit = one.check == "runtime" && lacks_runtime(wanted, seen);
    out.push_back({unfit ? severity::unfit : severity::degraded, reasons.at(one.check),
                   std::string{one.check} + ": " + one.found, one.mend});
  }
  return out;
}

bool is_named_after(const std::string& member, const std::string& host) {
  auto lower = host;
  for (auto& c : lower)
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return member == lower || member == lower.substr(0, lower.find('.'));
}

values values_in(const std::string& settings) {
  values out;
  std::istringstream lines{settings};
  for (std::string line; std::getline(lines, line);)
    if (auto colon = line.find(": "); colon != std::string::npos)
      out[line.substr(0, colon)] = line.substr(colon + 2, line.rfind(" # ") - colon - 2);
  return out;
}

checkup::findings judge_peers(const values& own, bool is_master, const std::vector<opinion>& others,
                              const std::string& settings_file) {
  // Two masters that differ both say so. A node may side with either.
  auto outvoted = [&](auto&& differs) {
    const auto against = static_cast<std::size_t>(std::ranges::count_if(others, differs));
    return against * 2 > others.size() ? &*std::ranges::find_if(others, differs) : nullptr;
  };
  checkup::findings out;
  for (const auto& mine : own) {
    const auto& key = mine.first;
    const auto* other = outvoted([&](const opinion& o) {
      return key != "clusterName" && o.settings.contains(key) && o.settings.at(key) != mine.second;
    });
    if (other != nullptr)
      out.push_back(
        {severity::degraded, "SettingDiffers",
         key + " is " + mine.second + " here, but " + other->settings.at(key) + " on "
           + (is_master ? "other masters" : "the masters"),
         "give it one value on all machines (" + settings_file + " or --set), and restart"});
  }
  if (const auto* other = outvoted([](const opinion& o) { return abs(o.ahead) > most_skew; }))
    out.push_back({severity::degraded, "ClockDiffers",
                   "this machine's clock is more than " + std::to_string(most_skew / 1s) + " s "
                     + (other->ahead > 0s ? "behind " : "ahead of ")
                     + (is_master ? "other masters'" : "the masters'")
                     + ": new certificates and tokens may be refused",
                   "on every machine: timedatectl set-ntp true, or apt-get install chrony"});
  return out;
}

checkup::findings judge_edits(const values& at_start, const values& now, const std::string& file) {
  static const std::set<std::string> rewritten{"masters",     "advertiseAddress", "nodeIP",
                                               "apiEndpoint", "bindAddress",      "memberNumber"};
  std::set<std::string> keys;
  for (const auto& [a, b] : {std::pair{&at_start, &now}, std::pair{&now, &at_start}})
    for (const auto& [key, value] : *a)
      if (!rewritten.contains(key) && (!b->contains(key) || b->at(key) != value))
        keys.insert(key);
  std::string listed;
  for (const auto& key : keys)
    listed += (listed.empty() ? "" : ", ") + key;
  if (listed.empty())
    return {};
  return {{severity::degraded, "SettingsNotInEffect",
           "changed in " + file + " since this process started: " + listed,
           "restart it, or undo the change"}};
}

} // namespace troupe::upkeep
