// What is done with a parsed expression, in this order.
#pragma once

#include "config/cel/program.hpp"
#include "config/cel/syntax.hpp"

namespace troupe::cel {

/// Finds what names mean: locals, variables, types, functions with dots. Unknown ones stay names.
/// Answers how many locals are alive at once.
std::size_t resolve(node& root, const declarations& known);

struct estimate {
  type of{};
  std::uint64_t cost = 0;
};
/// Checks the types, and leaves each call the overloads that can be meant. Fails with invalid.
result<estimate> check(node& root, const declarations& known, std::string_view source);

/// `locals` has room for what resolve() counted. Throws exhausted.
value walk(const node& root, std::span<value> locals, evaluation& run);

} // namespace troupe::cel
