// The settings of podNetwork bgp.
#pragma once

#include "config/base/clock.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace troupe::netd {

/// The kernel's routing table that gets the routes learned over BGP, and no others. A rule has it
/// asked before the main table, for the pod ranges only.
inline constexpr std::uint32_t bgp_table = 8479;

struct bgp_options {
  std::string folder;                           // for BIRD's files alone: "DATA/bgp"
  std::vector<std::string> pod_ranges;          // the cluster's, one of each IP family
  std::uint32_t asn = 64512;                    // bgpASN
  bool mesh = true;                             // bgpMesh
  std::map<std::string, std::string> routers{}; // bgpPeers, as written: address -> ASN
  std::uint16_t port = 179;                     // bgpPort: TCP, the same on all nodes
  std::string password_file{};                  // bgpPasswordFile
  std::string program = "bird";
  duration gather = 1s;         // the least time between two reloads, or starts, of BIRD
  duration period = 10s;        // BIRD is asked so often how its sessions are
  duration patience = 30s;      // a session that is down for so long is a finding
  duration answer_within = 20s; // a BIRD that takes longer is replaced
};

} // namespace troupe::netd
