// Applies a master's manifests directory (docs/operate.md).
#pragma once

#include "config/api/request.hpp"
#include "config/base/finding.hpp"
#include "config/base/result.hpp"

namespace troupe::manifests {

struct dependencies {
  std::string dir; // made when it is missing
  /// The body of the API's answer, or its refusal. Sets who asks. Blocks.
  std::function<result<std::string>(api::request)> call;
  /// Waits so long; false: the process stops, and the work is given up.
  std::function<bool(duration)> pause;
};

/// "manifests": each look applies the files that have changed, and what has failed before. It
/// deletes nothing.
checkup::check chore(dependencies with);

} // namespace troupe::manifests
