// Project quotas of XFS and ext4, for the directories of claims. `place` is ROOT/NAME: the project
// is read from there, where no pod can change it, and covers ROOT/NAME/data.
#pragma once

#include "config/base/result.hpp"
#include "runtime/host/tree_size.hpp"

#include <optional>

namespace troupe::disks {

/// Gives a directory whose data is still empty a project of its own. Does nothing where it has
/// data or a project, where ROOT has a project, and where the file system enforces none.
result<void> begin_project(const std::string& place);

struct project_use {
  runtime::tree_size used;
  bool limited = false;
};
/// Sets the project's limit to `bytes` (0: none), and answers what the kernel has counted. A
/// project without a limit gets none while it uses more: its pod could not even write a lock file.
/// Nothing: the directory has no project that is enforced.
result<std::optional<project_use>> limit_project(const std::string& place, std::int64_t bytes);

} // namespace troupe::disks
