// Whose certificates a data directory holds: a master's, a node's, or those of all masters and
// nodes in the directories below it (`troupe up`, /var/lib/troupe).
#pragma once

#include "config/base/result.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"

#include <string>
#include <vector>

namespace troupe::renewal {

struct holdings {
  std::vector<settings::master> masters;
  std::vector<settings::node> nodes;
};
/// Fails with not_found when there is neither, and when settings cannot be read.
result<holdings> holdings_of(const std::string& data_dir);

} // namespace troupe::renewal
