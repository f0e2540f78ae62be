// type::published is compressed: it is most of a definition's bytes, and rarely asked for.
#pragma once

#include "config/schema/schema.hpp"

namespace troupe::schema {

std::string packed_schema(std::string_view json_text);
/// The JSON schema of a type whose `published` is not empty.
std::string published_text(const type& of);

} // namespace troupe::schema
