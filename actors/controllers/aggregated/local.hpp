// The APIServices that say which versions of groups the masters serve themselves.
#pragma once

#include "actors/controllers/action.hpp"

namespace troupe::aggregated {

inline const control::resource services{"apiregistration.k8s.io", "v1", "apiservices"};

/// Of the APIService for a version of a group: "v1.apps", and "v1." for the core.
std::string service_name(std::string_view group, std::string_view version);

/// Higher comes first in discovery.
struct priorities {
  int group = 1000;  // 1 to 20,000; by default as of custom kinds
  int version = 100; // 1 to 1,000
};
/// By the names of their APIServices.
const std::map<std::string, priorities>& built_in_versions();

/// Whether another server answers for this APIService.
bool is_remote(const api::object& service);

struct observed {
  std::string name;
  bool defined = false;  // a definition of a custom kind serves this version
  api::object_ptr found; // null: there is no such APIService
};
/// Makes one that is missing and deletes one that is left over. What users made, or gave a Service,
/// stays as it is.
[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::aggregated
