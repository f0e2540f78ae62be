// Control group directories: version 1, version 2 and the hybrid of both.
#pragma once

#include "config/base/result.hpp"
#include "runtime/host/machine.hpp"

#include <string>

namespace troupe::runtime {

enum class cgroup_layout : std::uint8_t { legacy, hybrid, unified };

struct machine {
  cgroup_layout cgroups = cgroup_layout::unified;
  bool may_lower_oom_score = true; // CAP_SYS_RESOURCE
  bool apparmor = false;
  bool limits_huge_pages = false; // the controller hugetlb is where runtimes look for it
};

/// Looks at this process's own machine.
machine examine_machine();

/// Makes `path` ("/troupe/c/n") in every hierarchy.
result<void> make_cgroup(const std::string& path);
/// Removes it and what is below, in every hierarchy. Fails while processes are in it.
result<void> remove_cgroup(const std::string& path);
/// KILL for every process in it and below it.
void kill_cgroup(const std::string& path);
/// What is not there is left alone: not every machine has every controller. Of a slice systemd is
/// told as well, here and at its removal.
result<void> limit_cgroup(const group_to_limit& what);
/// The same in one hierarchy, mounted there.
result<void> limit_cgroup_in(const std::string& hierarchy, const group_to_limit& what);
/// Removes the group and then those above it, as far as nobody else has something in them.
void remove_unused_cgroups(std::string path);

} // namespace troupe::runtime
