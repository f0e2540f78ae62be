// How a node exchanges pods' packets: what it publishes, and what two nodes agree on. Pure.
#pragma once

#include "config/base/ip_range.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::netd {

enum class pod_mode : std::uint8_t { routes, vxlan, udp, bgp };
/// All but `routes`, which every node accepts. Two nodes of different modes try them in this order.
inline constexpr std::array carried_modes{pod_mode::vxlan, pod_mode::udp, pod_mode::bgp};
/// As the setting podNetwork has it.
std::string text(pod_mode mode);

struct offer {
  pod_mode mode = pod_mode::routes; // podNetwork
  bool direct = true;               // directRouting
  // A port of 0: that mode is not accepted. During a change of mode, several are.
  std::uint16_t vxlan_port = 0;
  std::uint32_t vxlan_id = 0;
  std::uint16_t udp_port = 0;
  std::uint16_t bgp_port = 0;
  bool operator==(const offer&) const = default;

  std::uint16_t port_of(pod_mode one) const;
  offer without(pod_mode one) const;
};

/// The Node's annotation that has it.
inline constexpr const char* offer_annotation = "troupe.io/pod-network";
/// {"directRouting":true,"mode":"vxlan","vxlanID":84,"vxlanPort":8472}
std::string text(const offer& o);
/// Nothing unless it is a JSON object. Unknown fields are passed over, an unknown mode reads as
/// `routes`, and a port or id out of its range as a mode that is not accepted.
std::optional<offer> read_offer(std::string_view annotation);

struct agreement {
  pod_mode by = pod_mode::routes;
  /// `by` if that is an overlay. With BGP: one that serves until a route is learned. Else `routes`.
  pod_mode overlay = pod_mode::routes;
  bool direct = true; // on one link, plain routes come before the overlay
  bool operator==(const agreement&) const = default;
};
/// The same in either order. `one_family`: the primary addresses of both are of one IP family.
agreement agree(const offer& a, const offer& b, bool one_family = true);

/// Any of these addresses or networks is IPv6.
bool has_ipv6(const std::vector<std::string>& some);
/// Bytes that the mode adds to a packet, at a node with these addresses, the primary first.
std::uint32_t overhead_of(pod_mode mode, const std::vector<std::string>& addresses);
/// What is left for a pod's packet, in bytes. Never less than its family needs: then the outer
/// packets are fragmented.
std::uint32_t carried_mtu(std::uint32_t link, std::uint32_t overhead, bool ipv6_pods);

} // namespace troupe::netd
