// The addresses of one IP family that belong to the cluster itself, as the API and the nodes both
// judge them. (docs/adr/0036)
#pragma once

#include <string>
#include <string_view>

namespace troupe::api {

/// Empty members stand for none.
struct cluster_addresses {
  std::string pods;     // clusterCIDR
  std::string services; // serviceClusterIPRange
  std::string dns;      // clusterDNS

  /// Of the Service default/kubernetes, in the primary family: the first of `services`.
  std::string api() const;
  /// Why not every Service may have it as its cluster IP: "the address of the cluster's DNS".
  /// Empty: every Service may.
  std::string_view as_cluster_ip(const std::string& address) const;
  /// Likewise as an external or a load balancer's address. Knows no machines and no other Services.
  std::string_view as_external(const std::string& address) const;
};

/// The condition by which the API tells the nodes who chose a Service's addresses: True for an
/// administrator, False for anybody else. It is in the status, where a client cannot put it.
inline constexpr const char* addresses_trusted = "troupe.io/AddressesTrusted";
/// Whoever may write Services there is an administrator of addresses.
inline constexpr const char* trusted_namespace = "kube-system";

} // namespace troupe::api
