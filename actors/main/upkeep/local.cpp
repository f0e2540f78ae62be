#include "actors/main/upkeep/local.hpp"

#include "config/pki/files.hpp"

#include <algorithm>
#include <set>

namespace troupe::upkeep {

std::vector<local_member> local_members(const std::string& data_dir) {
  const auto top = (std::filesystem::path{data_dir} / "").lexically_normal().parent_path();
  std::set<std::filesystem::path> dirs{top};
  std::error_code why;
  if (top.filename() == "master" || top.filename() == "node")
    dirs.insert({top.parent_path() / "master", top.parent_path() / "node"});
  else if (!std::filesystem::exists(top / "config.yaml", why))
    for (std::filesystem::directory_iterator at{top, why}, end; !why && at != end;
         at.increment(why))
      dirs.insert(at->path());
  std::vector<local_member> out;
  for (const auto& dir : dirs)
    if (const auto text = pki::read_file(dir / "config.yaml"))
      out.push_back({dir, dir / "config.yaml",
                     std::filesystem::exists(dir / "store", why)
                       || text->find("\nsecurePort:") != std::string::npos});
  std::ranges::stable_partition(out, &local_member::is_master);
  return out;
}

} // namespace troupe::upkeep
