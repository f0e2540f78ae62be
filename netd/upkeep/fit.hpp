// Fits the cluster's network to the networks that the machine has: those come first. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "netd/podnet/plan.hpp"
#include "netd/upkeep/reach.hpp"

namespace troupe::netd {

/// What is no IPv4 address among the addresses is passed over.
struct machine_networks {
  std::string address{}; // the node's
  std::vector<host::listed_route> routes{};
  std::vector<std::string> name_servers{};
  std::vector<std::string> masters{};
  reaches probed{};
};

struct fitted {
  podnet_plan plan;                // without what would take an address from the machine
  std::vector<std::string> spared; // see proxy_options
  std::vector<std::string> ceded;
  std::string uplink;  // the interface with the node's address; empty: none has it
  std::string segment; // its network there
  std::vector<node_network> far; // living nodes on other segments
  checkup::findings findings;
};

/// Of nodes whose pods do not answer each other's probes, the largest group serves pods, and of
/// equal groups that with the oldest Node. Of two with one address, the older does.
/// A node that may turn out to be in a smaller group starts no first pod until that is known.
/// An empty cluster_cidr or service_cidr in the options collides with nothing.
fitted fit(const podnet_options& o, podnet_plan wanted, const machine_networks& machine);

} // namespace troupe::netd
