// What is valid, but odd: the client is warned.
#pragma once

#include "actors/api/pipeline/context.hpp"
#include "actors/api/rules/warnings.hpp"

namespace troupe::pipeline {

/// Of a write that passed validate(); `old` is null for a new object.
inline void warn_of_odd(context& c, const json& tree, const json* old) {
  if (c.sub || c.request.fence) // controllers read no warnings
    return;
  auto all = !c.built_in() || speaks_stored(c) ? rules::warnings(c.stored, tree, old)
                                               : rules::warnings(c.stored, as_stored(c, tree), old);
  c.warnings.insert(c.warnings.end(), all.begin(), all.end());
}

} // namespace troupe::pipeline
