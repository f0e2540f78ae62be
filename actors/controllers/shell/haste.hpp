// What goes first when a controller has more to do than the API can take (docs/adr/0045).
#pragma once

#include <cstdint>

namespace troupe::control {

/// Of a key. A later value goes before an earlier one.
enum class haste : std::uint8_t {
  usual,   // its children have changed, or a time has come
  changed, // its object has another spec
  created, // its object is new
};

} // namespace troupe::control
