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

/// The first of those addresses or networks that is of the family; empty: none is.
inline std::string of_family(const list& all, ip_family wanted) {
  for (const auto& one : all)
    if (!one.empty() && family_of(one) == wanted)
      return one;
  return {};
}

} // namespace troupe::settings
