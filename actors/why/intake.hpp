// An answer of the API as a tree, within a bound on memory. Pure.
#pragma once

#include "actors/why/look.hpp"
#include "config/base/result.hpp"

#include <cstddef>

namespace troupe::why {

struct parsed {
  json tree;
  std::size_t bytes = 0; // of memory, estimated from above
};

/// Leaves out the managedFields of a list's items, which no explanation reads. Stops with too_large
/// as soon as the tree takes more than `most_bytes` of memory; fails with internal if it is no
/// JSON.
result<parsed> parse_within(std::string_view body, std::size_t most_bytes);

} // namespace troupe::why
