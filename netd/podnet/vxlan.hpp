// podNetwork vxlan: one device, with a permanent neighbour for each peer. It learns nothing from
// packets, and a peer's MAC address follows from its subnet.
//
// The device has the gateway addresses of this node's pods, as the bridge does. So the node's own
// packets to far pods, and those that it masquerades, are answered through the overlay.
#pragma once

#include "netd/podnet/plan.hpp"

#include <memory>

namespace troupe::netd {

/// Named after the bridge: all versions take such an interface for the pods', not the machine's.
inline constexpr const char* vxlan_device = "cbr0-vxlan";

/// The route that leads a peer's subnet into the device. Setting it is the caller's. Pure.
host::route route_by_vxlan(const std::string& subnet);

/// Changes nothing yet. Fails, with the fix, if the kernel has no VXLAN. The bridge must have the
/// gateway addresses whenever the carrier is called.
result<std::shared_ptr<carrier>> make_vxlan(std::uint16_t port, std::uint32_t id);

/// As `carrier::remove`, for a node of any pod network.
result<void> remove_vxlan();

} // namespace troupe::netd
