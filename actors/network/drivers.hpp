// The network drivers that a node's settings ask for.
#pragma once

#include "actors/network/network.hpp"
#include "config/settings/node.hpp"

namespace troupe::network {

/// Where the container runtime must look for its network configuration.
std::string cni_folder(const settings::node& of);

netd::podnet_options podnet_options_of(const settings::node& of);

/// Fails as `make_drivers` would, and may be called while the node runs: at most it has kernel
/// modules loaded. The proxyMode is tried in a network namespace of its own, and so only by root.
result<void> check_drivers(const settings::node& of);

/// Changes nothing yet. None for simulated pods. Fails, with the fix, for a proxyMode or podNetwork
/// that this machine cannot run; the default podNetwork falls back to plain routes.
/// `around`: see netd/upkeep/upkeep.hpp; null: only the node's address is known.
result<drivers> make_drivers(const settings::node& of,
                             std::function<netd::surroundings()> around = {});

} // namespace troupe::network
