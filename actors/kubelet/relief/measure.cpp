#include "actors/kubelet/relief/measure.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <fts.h>
#include <memory>
#include <set>
#include <sys/stat.h>

namespace troupe::kubelet::relief {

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

std::map<std::string, std::int64_t> threads_by_group() {
  namespace fs = std::filesystem;
  std::map<std::string, std::int64_t> out;
  std::error_code wrong;
  for (fs::directory_iterator at{"/proc", wrong}, end; !wrong && at != end; at.increment(wrong)) {
    std::string groups;
    struct stat tasks {};
    if (!std::getline(std::ifstream{at->path() / "cgroup"}, groups, '\0')
        || stat((at->path() / "task").c_str(), &tasks) != 0)
      continue;
    std::ranges::replace(groups, '_', '-');
    out[groups] += static_cast<std::int64_t>(tasks.st_nlink) - 2; // a directory for each thread
  }
  return out;
}

} // namespace troupe::kubelet::relief
