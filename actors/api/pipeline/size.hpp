// How large a stored object may be. Every create and update passes here (docs/adr/0037).
#pragma once

#include "actors/api/pipeline/context.hpp"

#include <string>

namespace troupe::pipeline {

/// Fails with too_large when the tree has too many JSON objects and lists, or resource names. It is
/// asked before defaults and admission, which add to each of them. `old` is null for a new object.
result<void> check_part_count(const context& c, const json& tree, const found* old);

/// As stored_bytes(), and fails with too_large beyond the limits. When only its managedFields make
/// the object too large, `owners` is cleared and the client warned; an apply fails then.
result<std::string> bounded_bytes(context& c, const json& tree, std::string& owners,
                                  const found* old);

} // namespace troupe::pipeline
