// What the checks that every master and node has make of what they see. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "runtime/preflight/facts.hpp"

#include <map>

namespace troupe::upkeep {

/// A file system of this size should keep so much free: 5 %, within 256 MiB and 2 GiB.
std::uint64_t least_free(std::uint64_t bytes);

/// What `troupe preflight` judges and can change under a running process. The firewall, routes and
/// addresses have checks of their own.
checkup::findings judge_machine(const preflight::needs& wanted, const preflight::facts& seen);

/// Whether a member of this name is called after this host.
bool is_named_after(const std::string& member, const std::string& host);

using values = std::map<std::string, std::string>;
/// Of lines "KEY: VALUE # remark", as config/settings writes them.
values values_in(const std::string& settings);

/// What a master answered.
struct opinion {
  std::string master;
  values settings;  // those that masters and nodes must agree on
  duration ahead{}; // how far its clock is ahead of this process's, at least; negative: behind
};
inline constexpr duration most_skew = 10s;

/// Where this process disagrees with most masters. A master counts itself.
checkup::findings judge_peers(const values& own, bool is_master, const std::vector<opinion>& others,
                              const std::string& settings_file);

/// The stored settings at the start and now. Those that a process rewrites itself do not count.
checkup::findings judge_edits(const values& at_start, const values& now, const std::string& file);

} // namespace troupe::upkeep
