// What names are made of: the few fields of Services and EndpointSlices.
#pragma once

#include "config/api/request.hpp"
#include "netd/dns/message.hpp"

namespace troupe::dns {

struct named_port {
  std::string label;    // "_http"; "_": it has no name
  std::string protocol; // "_tcp"
  std::uint16_t number = 0;
};

struct service {
  std::vector<std::string> addresses; // packed; none: headless, or an alias
  std::vector<named_port> ports;      // sorted by protocol, then label
  std::optional<name> alias;          // of type ExternalName
  bool borrowed = false;              // the address is its externalName, and may be anybody's
};

struct member {
  std::string label;   // its hostname, or its address with dashes
  std::string address; // packed
};

struct slice {
  std::string of; // the Service's name
  std::vector<named_port> ports; // sorted by protocol, then label
  std::vector<member> members;   // the ready ones, sorted by label
};

struct object_key {
  std::string ns;
  std::string object;
  auto operator<=>(const object_key&) const = default;
};

/// What has happened to the objects of one kind, in order.
template <class T> struct changes {
  std::vector<std::pair<object_key, std::optional<T>>> objects; // nothing: it is gone
  bool whole = false;                                           // there are no others
};

/// An object that cannot be read, or gives no name, counts as gone.
changes<service> services_in(const std::vector<api::event>& events, bool whole);
changes<slice> slices_in(const std::vector<api::event>& events, bool whole);

} // namespace troupe::dns
