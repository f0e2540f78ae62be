// Whom to ask for names that are not the cluster's. Pure.
#pragma once

#include "config/base/result.hpp"
#include "netd/dns/message.hpp"

#include <map>

namespace troupe::dns {

struct upstream {
  std::string address; // IPv4 or IPv6
  std::uint16_t port = 53;
  bool operator==(const upstream&) const = default;
};

/// "192.0.2.1", "192.0.2.1:5353", "2001:db8::1", "[2001:db8::1]:5353", "fe80::1%eth0"; else
/// `invalid`.
result<upstream> parse_upstream(const std::string& text);

class upstreams {
public:
  /// For the names within `domain`; the root's are for all that no other domain takes. The same
  /// servers again keep the order that they have come to.
  void set(const name& domain, std::vector<upstream> servers);
  /// Those of the longest domain that holds the name, in the order in which to try them.
  std::vector<upstream> of(const name& asked) const;
  /// It was silent: from now on the others are asked before it.
  void put_last(const upstream& which);

private:
  std::map<name, std::vector<upstream>> by_domain_;
};

} // namespace troupe::dns
