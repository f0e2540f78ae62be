// The cluster's address ranges by IP family.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/settings/common.hpp"

namespace troupe::settings {

/// The primary range, then the secondary if there is one.
inline list pod_ranges(const networks& net) {
  return net.second_pod_cidr.empty() ? list{net.pod_cidr} : list{net.pod_cidr, net.second_pod_cidr};
}
inline list service_ranges(const networks& net) {
  return net.second_service_cidr.empty() ? list{net.service_cidr}
                                         : list{net.service_cidr, net.second_service_cidr};
}

/// The prefix length of each node's part of the pod range of that family. Where there is only IPv6,
/// nodeCIDRMaskSize may say it too, as in Kubernetes.
inline int node_mask_of(const networks& net, ip_family family) {
  const bool only_v6 = family_of(net.pod_cidr) == ip_family::v6 && net.second_pod_cidr.empty();
  return family == ip_family::v4 || (only_v6 && net.node_mask > 32) ? net.node_mask
                                                                    : net.node_mask_v6;
}

/// Whether the cluster's pods have addresses of that family.
inline bool has_family(const networks& net, ip_family family) {
  return family_of(net.pod_cidr) == family || !net.second_pod_cidr.empty();
}

/// The first of those addresses or networks that is of the family; empty: none is.
inline std::string of_family(const list& all, ip_family wanted) {
  for (const auto& one : all)
    if (!one.empty() && family_of(one) == wanted)
      return one;
  return {};
}

} // namespace troupe::settings
