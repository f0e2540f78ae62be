// Where the cluster itself is served, by a node's settings: no Service and no hostPort gets these.
#pragma once

#include "config/settings/node.hpp"
#include "netd/model/claims.hpp"

namespace troupe::program {

netd::own_places own_places_of(const settings::node& with);

/// The TCP ports of this machine: the kubelet's, the balancer's, and a master's where it runs one.
std::vector<std::uint16_t> own_ports_of(const settings::node& with);

} // namespace troupe::program
