// How much of a disk a directory takes.
#pragma once

#include <cstdint>
#include <string>

namespace troupe::runtime {

struct tree_size {
  std::int64_t bytes = 0; // of blocks; a file with several names counts once
  std::int64_t inodes = 0;
};
/// Walks it, and blocks. Follows no link and enters no other file system. What cannot be read
/// counts as nothing.
tree_size measure_tree(std::string path);

} // namespace troupe::runtime
