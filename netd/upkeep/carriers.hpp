// The carriers of all pod networks, put together for one node.
#pragma once

#include "netd/podnet/bgp/options.hpp"
#include "netd/podnet/carrier_set.hpp"
#include "netd/podnet/udp/overlay.hpp"

namespace troupe::netd {

struct opened_carriers {
  std::unique_ptr<carrier_set> all;
  /// Its packets move only while somebody calls `carry`. A node of any mode may come to use it.
  /// Null: this machine cannot.
  std::shared_ptr<udp_overlay> overlay;
};

/// Changes nothing yet; fails as `carrier_set::open` does. `bgp` gets its folder, ranges and port
/// from `options`.
result<opened_carriers> open_carriers(const podnet_options& options, bgp_options bgp);

/// Removes the devices, processes, rules and routes of VXLAN, the UDP overlay and BGP, whoever made
/// them. Does as much as it can; the failure is the first one met.
result<void> remove_carriers(const podnet_options& options);

} // namespace troupe::netd
