// Settings that shape certificates and the kubeconfig outlast the start that gave them with --set:
// otherwise the next start, and `troupe certificates`, would undo them.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::renewal {

/// Writes those among `sets` ("KEY=VALUE") into a master's DATA_DIR/config.yaml, and says so on
/// standard error. Fails, and writes nothing, when one cannot be used.
result<void> remember_sets(const std::string& data_dir, const std::vector<std::string>& sets);

} // namespace troupe::renewal
