#include "actors/kubelet/relief/measure.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sys/stat.h>

namespace troupe::kubelet::relief {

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
