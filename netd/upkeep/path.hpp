// How this node's packets get to the pods of one other node (docs/adr/0049). Pure.
#pragma once

#include "netd/upkeep/layout.hpp"

namespace troupe::netd {

struct pod_path {
  agreement agreed;
  std::vector<host::route> routes{};
  std::optional<peer> carried{};
  bool far = false;      // no plain route on one link leads to its primary subnet
  bool tunnels = false;  // packets to one of its subnets enter the overlay
  bool stranded = false; // one of its subnets is of a family that nothing carries between the two
  /// VXLAN and the site's routers may both serve. Probes choose.
  bool has_choice = false;
  bool on_link = false; // a plain route on one link leads to its primary subnet
  /// What keeps the two from an overlay that they would use: "vxlanID 99, here 84". Else empty.
  std::string differs{};
};

/// `routed`: where there is a choice, the routers have it.
pod_path path_to(const podnet_options& o, const layout& here, const std::string& name,
                 const node_network& n, bool routed);

/// What an operator should do if the pods at the end of that path do not answer.
std::string fix_for(const podnet_options& o, const pod_path& p);

} // namespace troupe::netd
