// What the driver does to the machine. Everything blocks, and may be repeated.
#pragma once

#include "runtime/disks/driver.hpp"

namespace troupe::disks {

// directories.cpp. ROOT/NAME/data is what pods see; beside it, out of their reach, a mark says
// that it was made here.

/// Answers where its data is. Makes it, durably, if it is `fresh`; else fails with not_found.
result<std::string> open_directory(const std::string& root, const std::string& name, bool fresh);
/// See driver::remove_directory.
result<void> delete_directory(const std::string& root, const std::string& name);

// nfs.cpp

/// By the machine's `mount`, which needs Debian's nfs-common.
result<void> mount_nfs(const csi::volume& what, const std::string& at);
result<void> unmount_nfs(const std::string& at);

// ownership.cpp

/// Lets a group read and write all below `path`. Follows no link and enters no other file system.
result<void> give_to_group(const std::string& path, std::int64_t group, owning when);

} // namespace troupe::disks
