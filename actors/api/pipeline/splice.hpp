// Changes to canonical bytes (config/api/object.hpp) that leave the rest of them unread. Each gives
// the bytes that encoding the changed tree would.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace troupe::pipeline {

/// `body` with `instead` in the place of `part`, which points into it.
std::string with_part(std::string_view body, std::string_view part, std::string_view instead);

/// A canonical JSON object with one member set to `value`, which is JSON. No name in the object,
/// nor `name`, needs escapes.
std::string with_member(std::string_view object, std::string_view name, std::string_view value);

/// A canonical body with other metadata. `head` has apiVersion, kind and metadata, and no more.
std::string with_head(std::string_view body, const nlohmann::json& head, std::string_view owners);

} // namespace troupe::pipeline
