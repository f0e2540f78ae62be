// A node's network and names on its machine.
#pragma once

#include "actors/main/master/masters.hpp"
#include "actors/names/start.hpp"
#include "actors/network/drivers.hpp"

namespace troupe::program {

/// The drivers that the settings ask for; adds their checks and that of the names.
result<network::drivers> start_network(const settings::node& with, const names::started& dns,
                                       std::function<masters_known()> masters,
                                       checkup::checks& checks);

/// Removes all that a node's network and DNS have put on this machine (netd/upkeep/removal.hpp).
/// For a node that does not run, and whose pods are gone. Does as much as it can.
result<void> remove_network(const settings::node& with);

/// For a master: whether the machine's firewall keeps other machines from its ports.
checkup::check ports_check(std::string address, std::vector<std::uint16_t> ports);

} // namespace troupe::program
