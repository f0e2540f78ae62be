// What the nodes' proxies read of a Service: what everybody does, and the fields that say who is served how.
#pragma once

#include "config/api/views/service.hpp"

#include <set>

namespace troupe::netd {

struct served_service : views::service {
  std::uint32_t sticky_seconds = 0; // sessionAffinity ClientIP: its timeout; 0: None
  bool external_local = false;      // externalTrafficPolicy: Local
  bool internal_local = false;      // internalTrafficPolicy: Local
  std::set<std::string> external_ips; // IPv4, like the next two
  std::set<std::string> balancer_ips; // other status.loadBalancer.ingress that nodes answer for
  /// Who may use those: loadBalancerSourceRanges, sorted, none within another. Empty: everybody.
  std::vector<std::string> source_ranges;
  /// Who chose its addresses; unknown of one that was stored before the API recorded it.
  enum class chooser : std::uint8_t { unknown, administrator, tenant } chosen_by = chooser::unknown;
  std::int64_t health_port = 0;           // healthCheckNodePort

  static result<served_service> from(const api::object& o);
};

bool is_ipv4(const std::string& text);
/// All of a Node's IPv4 addresses.
std::vector<std::string> node_addresses(const api::object& node);

} // namespace troupe::netd
