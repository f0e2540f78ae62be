// The masters and nodes whose data is on this machine.
#pragma once

#include <string>
#include <vector>

namespace troupe::upkeep {

struct local_member {
  std::string dir;
  std::string settings_file;
  bool is_master = false;
};

/// Those in `data_dir` and directly below it, as under `troupe up`; of DIR/master or DIR/node, also
/// the other. Masters first. One whose settings this user may not read is left out.
std::vector<local_member> local_members(const std::string& data_dir);

} // namespace troupe::upkeep
