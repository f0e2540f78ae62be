// podNetwork udp: packets for other nodes' pods are read from a TUN device and sent as the payload
// of UDP datagrams. They move only while somebody calls `carry`: actors/network/overlay.hpp.
//
// The overlay routes the whole pod ranges into its device, in the main table but not with Troupe's
// `route_protocol`. Every other route within these ranges wins, so a node that has one is reached
// by that, and adding or deleting one has no gap. The overlay takes packets from all nodes that it
// is given. The device has the first address of this node's subnets, as the bridge does.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/ip_range.hpp"
#include "netd/podnet/carrier.hpp"

#include <memory>
#include <stop_token>

namespace troupe::netd {

inline constexpr const char* udp_device = "troupe-udp";

/// Bytes that wrapping adds between node addresses of that family. The device's MTU is the link's
/// less the most that one of this node's addresses needs.
constexpr std::uint32_t udp_overhead(ip_family outer) { return outer == ip_family::v4 ? 28 : 48; }

struct udp_options {
  std::vector<std::string> pod_ranges; // the cluster's, one of each IP family
  std::uint16_t port = 8285;           // udpOverlayPort, the same on all nodes
};

/// Packets since the overlay was made.
struct udp_counts {
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t unreachable = 0; // for no known node
  std::uint64_t refused = 0;     // datagrams of strangers, or with a wrong packet inside
  std::uint64_t lost = 0;        // the kernel did not take them
  bool operator==(const udp_counts&) const = default;
};

class udp_overlay : public carrier {
public:
  /// Moves packets until `stop` is requested or `turn` has passed, and sleeps while there are none.
  /// For one thread at a time; the other calls may come meanwhile.
  virtual result<void> carry(const std::stop_token& stop, duration turn) = 0;
  /// Never waits.
  virtual udp_counts counts() const = 0;
};

/// Changes nothing yet. Fails, with the fix, if the kernel has no TUN devices. A port that is taken
/// fails `apply`.
result<std::shared_ptr<udp_overlay>> make_udp_overlay(udp_options options);

/// As `carrier::remove`, for a node of any pod network.
result<void> remove_udp_overlay();

} // namespace troupe::netd
