// What this machine says of files and processes. Blocking; what cannot be read counts as nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace troupe::kubelet::relief {

struct tree_size {
  std::int64_t bytes = 0; // of blocks; a file with several names counts once
  std::int64_t inodes = 0;
};
/// Follows no link and enters no other file system.
tree_size measure_tree(std::string path);

/// Threads by the control groups of their processes, as one text; systemd's `_` reads `-`.
std::map<std::string, std::int64_t> threads_by_group();

} // namespace troupe::kubelet::relief
