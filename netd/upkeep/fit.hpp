// Fits the cluster's network to the networks that the machine has: those come first. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "netd/podnet/plan.hpp"

namespace troupe::netd {

/// What is no IPv4 address among the addresses is passed over.
struct machine_networks {
  std::string address{}; // the node's
  std::vector<host::listed_route> routes{};
  std::vector<std::string> name_servers{};
  std::vector<std::string> masters{};
};

struct fitted {
  podnet_plan plan;                // without what would take an address from the machine
  std::vector<std::string> spared; // see nft_options
  std::vector<std::string> ceded;
  std::string uplink;  // the interface with the node's address; empty: none has it
  std::string segment; // its network there
  checkup::findings findings;
};

/// Of nodes that cannot route to each other, the largest group of living ones serves pods, and of
/// equal groups that with the oldest Node. Of two with one address, the older does.
/// An empty cluster_cidr or service_cidr in the options collides with nothing.
fitted fit(const podnet_options& o, podnet_plan wanted, const machine_networks& machine);

} // namespace troupe::netd
