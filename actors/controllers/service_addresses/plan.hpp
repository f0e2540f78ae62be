// One IPAddress for each cluster IP of a Service, which says whose it is, and the ServiceCIDR that
// they are taken from. The API itself picks the addresses.
#pragma once

#include "actors/controllers/action.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::service_addresses {

inline const control::resource addresses{"networking.k8s.io", "v1", "ipaddresses"};
inline const control::resource ranges{"networking.k8s.io", "v1", "servicecidrs"};
inline constexpr const char* managed_by = "ipaddress.kubernetes.io/managed-by";
inline constexpr const char* manager = "ipallocator.k8s.io";

/// One address, and who has it.
struct observed {
  std::string ip;
  std::optional<api::metadata> service{}; // that has it; none: nobody does
  std::optional<api::metadata> object{};  // the IPAddress
  std::string parent{};                   // "namespace/name" that it names
};
[[nodiscard]] control::actions plan(const observed& o);

/// The cluster's own ranges: the object is there, lists them and is ready.
struct range_observed {
  instant now{};
  std::vector<std::string> cidrs; // the cluster's, the primary first
  std::optional<api::metadata> object{};
  bool ready = false;
  std::vector<std::string> listed{}; // by the object
};
[[nodiscard]] control::actions plan_range(const range_observed& o);

/// Addresses of a Service, in their usual spelling; none when it is headless or has none yet.
std::vector<std::string> addresses_of(const api::object& service);

} // namespace troupe::service_addresses
