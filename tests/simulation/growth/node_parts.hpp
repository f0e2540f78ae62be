// What a real node runs beside its kubelet: the network, DNS and usage actors, with drivers that
// change nothing.
#pragma once

#include "tests/simulation/growth/ledger.hpp"
#include "tests/simulation/whole/nodes.hpp"

namespace troupe::sim::growth {

inline constexpr std::string_view planted_actor = "node/planted";

/// Counts the node's actors and pools, and gives its kubelet the default periods.
node_rewiring counted_node(ledger& book);
/// `plant` adds an actor that copies and scans all Services for each change of a pod.
node_additions whole_node(kernel::simulation& world, ledger& book, bool plant);

} // namespace troupe::sim::growth
