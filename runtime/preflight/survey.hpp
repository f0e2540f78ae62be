// Looks at this machine. It changes no setting, leaves no file and connects to nothing.
#pragma once

#include "runtime/preflight/facts.hpp"

namespace troupe::preflight {

/// The facts that these needs are judged by, but for `disk.node_pressure`. Blocks; each of the
/// three programs that it may run is given up after 10 s.
[[nodiscard]] facts survey(const needs& wanted);
/// Those of the programs, swap, cgroups, the clock and the disk's room. Cheap: it runs no program
/// and writes nothing.
[[nodiscard]] facts glance(const needs& wanted);
/// `facts::swaps` alone.
[[nodiscard]] std::string survey_swaps();
/// The errno; 0: a server could listen there. Keeps nobody from doing so meanwhile.
[[nodiscard]] int try_to_bind(const listener& at);

} // namespace troupe::preflight
