// What the fields of one Service mean, as routes of a bounded size. Pure. (docs/adr/0036)
#pragma once

#include "config/api/object.hpp"
#include "netd/model/way.hpp"

#include <array>
#include <optional>

namespace troupe::netd {

class port_endpoints;
struct served_service;

/// An EndpointSlice of IP addresses, as one node sees it.
struct served_slice {
  struct member {
    std::string ip;
    bool ready = true; // else it serves while it terminates
    bool local = false;
    std::vector<std::string> zones; // that it is meant for, sorted; empty: no hint
    std::vector<std::string> nodes;
  };
  struct port {
    std::string name;
    protocol over = protocol::tcp;
    std::uint16_t number = 0;
  };
  std::string of; // the Service's key
  std::vector<port> ports;
  /// Those that matter most first: ready on this node, ready elsewhere, terminating.
  std::array<std::vector<member>, 3> members;
  ip_family family = ip_family::v4;

  /// Nothing: it cannot be read, has host names, or names no Service.
  static std::optional<served_slice> from(const api::object& o, const std::string& node);
};
using served_slice_ptr = std::shared_ptr<const served_slice>;

struct node_place {
  std::string name;
  std::string zone;
};

/// Sizes are in entries: about one element of a map in the kernel.
struct sized_routes {
  std::vector<service_route> routes;
  std::size_t size = 0;   // of `routes`
  std::size_t wanted = 0; // if nothing were left out
  std::string objection;  // what is left out; empty: nothing
};

/// The routes of a Service, one for each port and family, in at most `room` entries. Where they
/// would be more, each port gets only some of its endpoints, other ones on each node. Where one
/// endpoint each is too much, only the cluster IPs are served; where even that is, nothing.
///
/// `kept` is empty, or as an earlier call for this node left it. Only the members of the slices
/// that have changed since then are looked at.
sized_routes routes_of(const served_service& s, const std::vector<served_slice_ptr>& slices,
                       const node_place& here, std::size_t room, std::vector<port_endpoints>& kept);

} // namespace troupe::netd
