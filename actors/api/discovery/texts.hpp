// What `kubectl explain` says of built-in types and fields: the files of texts/, whose form
// shared.txt tells. They are indexed at the first look-up. Any thread may ask; every answer is a
// part of source(), or empty where there is no text.
#pragma once

#include "config/schema/schema.hpp"

#include <string_view>

namespace troupe::discovery::texts {

/// All the files, joined.
[[nodiscard]] std::string_view source();

[[nodiscard]] std::string_view of_type(const schema::type& of);
[[nodiscard]] std::string_view of_field(const schema::type& of, std::string_view field);
/// Of apiVersion, kind and metadata, which custom kinds have too.
[[nodiscard]] std::string_view of_any_kind(std::string_view field);

} // namespace troupe::discovery::texts
