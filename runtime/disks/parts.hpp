// What the driver does to the machine. Everything blocks, and may be repeated.
#pragma once

#include "runtime/disks/driver.hpp"

namespace troupe::disks {

// directories.cpp. ROOT/NAME/data is what pods see; beside it, out of their reach, a mark says
// that it was made here.

/// Answers where its data is. Makes it, durably, if it is `fresh`; else fails with not_found.
result<std::string> open_directory(const std::string& root, const std::string& name, bool fresh);
/// ROOT/NAME, of what that has answered.
inline std::string place_above(const std::string& data) { return data.substr(0, data.rfind('/')); }
/// See driver::remove_directory.
result<void> delete_directory(const std::string& root, const std::string& name);

// nfs.cpp

/// By the machine's `mount`, which needs Debian's nfs-common.
result<void> mount_nfs(const csi::volume& what, const std::string& at);
result<void> unmount_nfs(const std::string& at);

// ownership.cpp

/// Lets a group read and write all below `path`. Follows no link and enters no other file system.
/// In a node's directory it passes over directories of mode 0700 that belong to the pod's user (if
/// that is not known: to any but root), since databases refuse to start in wider ones.
result<void> give_to_group(const std::string& path, const disk& d);

} // namespace troupe::disks
