// An expression as a tree: made by the parser, completed by the checker, walked by the evaluator.
#pragma once

#include "config/base/result.hpp"
#include "config/cel/evaluation.hpp"

#include <string>
#include <vector>

namespace troupe::cel {

struct overload;

/// Behind each: its `parts`.
enum class step : std::uint8_t {
  constant,
  name,     // until the checker finds what it means
  variable, // of the inputs, at `place`
  local,    // of a loop, at `place`
  select,   // operand
  has,      // operand
  index,    // operand, key
  call,     // arguments, a receiver first
  all_of,   // operands of &&
  any_of,   // operands of ||
  choice,   // condition, then, else
  or_else,  // optional, other: or() and orValue()
  list,     // elements
  map,      // key, value, key, value, ...
  object,   // as a map; `name` is its type
  // what names locals: subject, perhaps a condition, body
  bind,
  opt_map,
  opt_flat_map,
  all,
  exists,
  exists_one,
  filter,
  to_list,
  to_map,
  to_entries,
  sort_by,
};

struct node {
  step what = step::constant;
  /// select, index: with `?`; or_else: the result stays an optional; list, map: of mixed types
  bool lenient = false;
  bool if_present = false;  // with `?` within a list, map or object
  bool on_receiver = false; // call
  bool flat = false;        // call: it costs its fare, whatever the arguments are
  std::uint8_t fare = 0;    // what the step itself costs when it runs
  std::uint32_t at = 0;     // offset in the source, in bytes
  std::uint32_t height = 1;
  std::uint32_t place = 0;
  value constant{};
  std::string name{};  // of a variable, field or function; a loop's first local
  std::string other{}; // a field's name as objects have it; a loop's second local
  std::vector<node> parts{};
  std::vector<const overload*> overloads{}; // call: those that the types leave
};

inline constexpr std::size_t longest_source = 100'000; // bytes
inline constexpr std::uint32_t highest_tree = 250;

/// Texts are kept in `constants`. Fails with invalid and a complaint().
result<node> parse(std::string_view source, evaluation& constants);

/// "ERROR: <input>:LINE:COLUMN: what", then the line with a mark under offset `at`.
std::string complaint(std::string_view source, std::size_t at, std::string_view what);

/// Thrown by the parser's parts, caught by parse().
struct syntax_error {
  std::uint32_t at = 0;
  std::string what;
};

struct token {
  enum class sort : std::uint8_t { end, word, quoted_word, sign, constant };
  sort what = sort::end;
  std::uint32_t at = 0;
  std::string_view text{};
  value constant{}; // an int without its sign: 2^63 is the least int
};
/// The last one is the end.
std::vector<token> tokens_of(std::string_view source, evaluation& constants);

/// A call as what it stands for if it is a macro: has(), all(), map() and their kin.
node expanded(node call);

} // namespace troupe::cel
