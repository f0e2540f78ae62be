// One --config and one list of --set for a machine, as those of its master and of its node. Pure.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::install {

struct roles {
  bool master = false;
  bool node = false;
};

/// What one of them is told.
struct told {
  std::string yaml; // a mapping
  std::vector<std::string> sets;
  std::vector<std::string> keys; // of both
};
struct split_settings {
  told master;
  told node;
};

/// A key goes to each of the `wanted` roles that knows it. "master.KEY" and "node.KEY", and in the
/// file the mappings `master` and `node`, go to that one alone. Fails with bad_request on malformed
/// text, on a key that none of them knows, and on dataDir. Values are not checked.
result<split_settings> split(const std::string& yaml, const std::vector<std::string>& sets,
                             roles wanted);

} // namespace troupe::install
