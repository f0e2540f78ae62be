// The directories that containers mount. What a container may write to is never trusted: links in
// it lead nowhere else, and a name from it removes nothing.
#pragma once

#include "runtime/host/machine.hpp"

namespace troupe::runtime {

result<void> make_directory(const directory_to_make& what);

/// A new directory beside the old one, and one rename of the link `..data` between them.
result<void> show(const content_to_show& what);

result<void> mount_subpath(const subpath_to_mount& what);

/// Fails with not_found when it is not there; with invalid when it is no plain file of the volume,
/// or too large.
result<std::string> read_below(const file_to_read& what);

/// What is mounted below a directory (a path without links), inner ones first.
std::vector<std::string> mounted_below(const std::string& directory);

/// Here alone: where the same things are mounted too, they stay. False: nothing is mounted there.
bool unmount(const std::string& at);

/// Deletes a directory with all that is in it, but nothing of what is mounted there.
result<void> remove_directory(const std::string& path);

} // namespace troupe::runtime
