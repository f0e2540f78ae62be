// What is done with a parsed expression, in this order.
#pragma once

#include "config/cel/program.hpp"
#include "config/cel/syntax.hpp"

#include <functional>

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

struct certainty {
  std::uint64_t cost = 0;       // at least, of an evaluation that gives a value
  std::optional<value> gives{}; // always, and at just that cost; may be an error
};
/// Evaluates a part that names nothing outside of itself.
using rehearsal = std::function<certainty(const node&)>;
/// No evaluation gives a value for less.
std::uint64_t floor_of(const node& root, const rehearsal& rehearse);

} // namespace troupe::cel
