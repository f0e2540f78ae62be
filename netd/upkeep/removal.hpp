// Takes a node's network off its machine.
#pragma once

#include "netd/podnet/plan.hpp"

namespace troupe::netd {

/// Removes the service rules of all modes, Troupe's chains in the firewall, host ports, overlays,
/// BGP, routes, the bridge and the files of CNI, and puts the kernel settings back. Needs no
/// running node, and there must be none. What is not there is no failure. Does as much as it can;
/// the failure is the first one met.
result<void> remove_network(const podnet_options& options);

} // namespace troupe::netd
