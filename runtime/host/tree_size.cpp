#include "runtime/host/tree_size.hpp"

#include <array>
#include <fts.h>
#include <memory>
#include <set>
#include <sys/stat.h>

namespace troupe::runtime {

tree_size measure_tree(std::string path) {
  std::array<char*, 2> roots{path.data(), nullptr};
  std::unique_ptr<FTS, int (*)(FTS*)> walk{
    fts_open(roots.data(), FTS_PHYSICAL | FTS_XDEV | FTS_NOCHDIR, nullptr), fts_close};
  tree_size out;
  std::set<ino_t> shared;
  while (const auto* at = walk ? fts_read(walk.get()) : nullptr) {
    if (at->fts_info == FTS_DP || at->fts_info == FTS_NS || at->fts_info == FTS_ERR)
      continue;
    const auto& file = *at->fts_statp;
    if (at->fts_info == FTS_F && file.st_nlink > 1 && !shared.insert(file.st_ino).second)
      continue;
    out.bytes += file.st_blocks * S_BLKSIZE;
    ++out.inodes;
  }
  return out;
}

} // namespace troupe::runtime
