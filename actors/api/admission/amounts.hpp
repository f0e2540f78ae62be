// Amounts of resources by name, as limits and quotas count them.
#pragma once

#include "config/api/quantity.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <string>
#include <string_view>

namespace troupe::admission {

using amounts = std::map<std::string, api::quantity>;

/// A map of quantities; what is no quantity is left out.
amounts amounts_of(const nlohmann::json& map);
nlohmann::json to_json(const amounts& a);
void add(amounts& to, const amounts& more);
/// `cpu=1,memory=1Gi`.
std::string described(const amounts& a);

/// What a container asks for; `kind`: requests or limits.
amounts container_amounts(const nlohmann::json& container, const char* kind);
/// What a pod asks for as a whole: its containers and sidecars together, or the greatest of its
/// init containers (with the sidecars before it) where that is more; the pod's own amounts where it
/// names them; and its overhead (of limits: only of what is limited).
amounts pod_amounts(const nlohmann::json& spec, const char* kind);
/// Likewise, but what a resize has not given back yet counts too.
amounts held_amounts(const nlohmann::json& pod, const char* kind);

} // namespace troupe::admission
