// Routes of this process's network namespace, by rtnetlink.
#pragma once

#include "config/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::host {

struct route {
  std::string destination; // "10.244.2.0/24" or "default", which is IPv4's
  std::string via;         // gateway address; empty: on the link
  std::string device;      // empty: by the gateway
  bool on_link = false;    // `via` is a neighbour on `device`, whatever addresses that has
  bool operator==(const route&) const = default;
};

/// Adds the route or replaces the one to the same destination. Routes made here carry the protocol
/// number of Troupe (`route_protocol`), so that `own_routes` finds them again.
result<void> replace_route(const route& r);

/// Removes the route to that destination; none there is no failure.
result<void> delete_route(const std::string& destination);

/// Removes the route by which the kernel takes that IPv4 address of `device` for the machine's own.
/// None there is no failure.
result<void> delete_local_route(const std::string& address, const std::string& device);

/// The routes of both IP families that carry `route_protocol`.
result<std::vector<route>> own_routes();

struct listed_route : route {
  bool own = false;   // it carries `route_protocol`
  bool main = true;   // it is in the main table
  bool local = false; // the destination is this machine's own address
};
/// Of all tables but `learned_table`. Left out are broadcasts, routes that lead nowhere, path MTUs
/// that the kernel remembers, and IPv6's link-local and multicast networks. The defaults are
/// "0.0.0.0/0" and "::/0".
result<std::vector<listed_route>> listed_routes(bool with_ipv6 = false);

/// The pods' bridge, or the device of an overlay.
inline bool is_pod_device(std::string_view name) {
  return name.starts_with("cbr0") || name == "troupe-udp";
}

inline constexpr int route_protocol = 84; // unassigned in rtnetlink's list
/// Has the routes to pods that were learned over BGP.
inline constexpr std::uint32_t learned_table = 8479;

} // namespace troupe::host
