// Looks at this machine. It changes no setting, leaves no file and connects to nothing.
#pragma once

#include "runtime/preflight/facts.hpp"

namespace troupe::preflight {

/// The facts that these needs are judged by, but for `disk.node_pressure`. Blocks; each of the
/// three programs that it may run is given up after 10 s.
[[nodiscard]] facts survey(const needs& wanted);
/// `facts::swaps` alone.
[[nodiscard]] std::string survey_swaps();

} // namespace troupe::preflight
