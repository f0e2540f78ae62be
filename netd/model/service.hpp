// What the nodes' proxies read of a Service: what everybody does, and the fields that say who is served how.
#pragma once

#include "config/api/views/service.hpp"
#include "config/base/ip_range.hpp"

#include <set>

namespace troupe::netd {

/// All addresses are canonical. `cluster_ip` is empty unless it is one.
struct served_service : views::service {
  std::string second_cluster_ip;    // dual stack: of the other family
  std::uint32_t sticky_seconds = 0; // sessionAffinity ClientIP: its timeout; 0: None
  bool external_local = false;      // externalTrafficPolicy: Local
  bool internal_local = false;      // internalTrafficPolicy: Local
  std::set<std::string> external_ips; // of its own families, like the next two
  std::set<std::string> balancer_ips; // other status.loadBalancer.ingress that nodes answer for
  /// Who may use those: loadBalancerSourceRanges, sorted, none within another. A family without
  /// any is open to everybody; one that is open to nobody has the unspecified address.
  std::vector<std::string> source_ranges;
  /// Who chose its addresses; unknown of one that was stored before the API recorded it.
  enum class chooser : std::uint8_t { unknown, administrator, tenant } chosen_by = chooser::unknown;
  std::int64_t health_port = 0;           // healthCheckNodePort

  static result<served_service> from(const api::object& o);
  bool has_cluster_ip(const std::string& address) const {
    return !address.empty() && (address == cluster_ip || address == second_cluster_ip);
  }
};

/// Empty unless it is one IP address.
std::string canonical_address(const std::string& text);
/// All of a Node's IP addresses.
std::vector<std::string> node_addresses(const api::object& node);

} // namespace troupe::netd
