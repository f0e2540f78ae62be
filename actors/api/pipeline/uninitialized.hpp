// Objects that wait for initializers are left out of lists and watches.
#pragma once

#include "config/api/request.hpp"

namespace troupe::pipeline {

/// How far an object is hidden, and how far a reader sees: an object is shown to who sees as far.
enum class veil : std::uint8_t {
  none,
  owned, // controllers must see what they made, or they would make it again and again
  whole,
};

/// Of a canonical body: `none` unless it has metadata.initializers.
veil veil_of(std::string_view body);
veil sight_of(const api::request& r);

} // namespace troupe::pipeline
