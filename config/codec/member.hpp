// The one null-safe way into a JSON tree. Calls nest: member(member(pod, "spec"), "nodeName").
#pragma once

#include "config/api/tree.hpp"

#include <nlohmann/json.hpp>

#include <string_view>

namespace troupe::codec {

/// A null that lives as long as the program.
inline const nlohmann::json& null_json() {
  static const nlohmann::json none;
  return none;
}

/// Null when `tree` is no object or has no such member. Valid as long as `tree` is.
inline const nlohmann::json& member(const nlohmann::json& tree, std::string_view key) {
  const auto* found = api::member_at(tree, key);
  return found == nullptr ? null_json() : *found;
}

} // namespace troupe::codec
