// What a node needs of its machine's firewall, from what it knows of the cluster. Pure.
#pragma once

#include "netd/firewall/needs.hpp"
#include "netd/upkeep/fit.hpp"

namespace troupe::netd {

/// What the node knows of its surroundings beside the Nodes.
struct surroundings {
  std::string address{}; // the node's
  std::vector<std::string> name_servers{};
  std::vector<std::string> masters{};
  std::uint16_t dns_port = 0;                // 0: none
  std::vector<std::uint16_t> ports{};        // TCP, of Troupe on this machine
  std::vector<std::uint16_t> member_ports{}; // likewise on the others
  std::uint16_t kubelet_port = 0;            // taken to be the same on all nodes
  bool ipvs = false;                         // it serves the Services
  bool operator==(const surroundings&) const = default;
};

/// One for the family of the node's address, then one for the other if pods have it. `offered`: the
/// modes whose ports are to be open. Takes time by all nodes.
std::vector<firewall::situation> situations_of(const podnet_options& o, fitting& cluster,
                                               const surroundings& around, const offer& offered);

} // namespace troupe::netd
