// A route: where the packets for one port of a Service come in, and to whom they go.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/ip_range.hpp"
#include "netd/model/endpoint_set.hpp"

#include <compare>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::netd {

enum class protocol : std::uint8_t { tcp, udp, sctp };
std::string_view text(protocol p); // "tcp"

/// Where packets come in, and to whom they go.
struct way {
  std::string address; // canonical; empty: any address of this node
  std::uint16_t port = 0;
  endpoint_set endpoints;
  /// Only for senders that are neither pods nor this node; such a way goes before the others, and
  /// always `drops`.
  bool for_outside = false;
  /// Endpoints see this node's address, so that answers come back by it.
  bool masquerade = false;
  /// Without endpoints packets are dropped, since other nodes have some; else they are refused.
  bool drops = false;
  /// Subnets; not empty: only they and this node may come to the address. Of no meaning without
  /// one.
  std::vector<std::string> allowed{};
  bool operator==(const way&) const = default;
};

/// A port of this node at which load balancers ask whether it has endpoints of a Service.
struct health_port {
  std::uint16_t port = 0;    // 0: none
  std::size_t endpoints = 0; // on this node
  bool operator==(const health_port&) const = default;
};

/// One port of one Service that answers at addresses of its own.
struct service_route {
  std::string name; // "default/web:http", for people
  protocol over = protocol::tcp;
  std::uint32_t sticky_seconds = 0; // a client that comes back within it has the same endpoint
  std::vector<way> ways;
  health_port health{};             // the Service's in this family, on each of its ports
  ip_family family = ip_family::v4; // of all its addresses; dual stack has a route for each
  bool operator==(const service_route&) const = default;
};
using service_routes = std::shared_ptr<const std::vector<service_route>>; // of one Service

} // namespace troupe::netd
