// The table of all functions and operators. Each file of this folder adds its rows.
#pragma once

#include "config/cel/evaluation.hpp"
#include "config/cel/type.hpp"

#include <map>

namespace troupe::cel {

inline constexpr std::size_t most_arguments = 4;
/// A receiver first. They have the kinds of the signature; what lists and maps hold may be
/// anything.
using arguments = std::span<const value>;
using operation = value (*)(arguments, evaluation&);

/// How a call's cost follows from its first and second argument (cost.cpp).
enum class price : std::uint8_t {
  one,
  own, // it charges for itself
  read_first,
  read_second,
  read_twice,
  read_both,
  read_shorter,
  read_each,
  search,
  pattern, // the second is a regular expression
  named_pattern,
  each_of_first,
  each_of_second,
  each_pair,
  each_own_pair,
  authorization,
};

/// How the size of its result does.
enum class growth : std::uint8_t {
  by_type,
  printed,
  same,
  sum,
  counted,
  sliced,
  replaced,
  pieces,
  joined
};

struct overload {
  bool on_receiver = false;
  std::vector<type> takes{};
  type gives{};
  operation perform = nullptr;
  price costs = price::one;
  growth grows = growth::by_type;

  bool accepts(arguments given) const {
    for (std::size_t i = 0; i < given.size(); ++i)
      if (takes[i].what != (given[i].has_keys() ? kind::map : given[i].what)
          && takes[i].what < kind::dyn)
        return false;
    return true;
  }
};

/// What a call with such arguments gives; nothing if they do not fit.
std::optional<type> applied(const overload& called, std::span<const type> given);

/// Empty: there is no such function.
std::span<const overload> overloads_of(std::string_view name);

class function_table {
public:
  /// `name` starts with a dot if the first argument is a receiver. `signature` is as in
  /// "list(T) int -> T". With "; int uint" behind it, there is a row for each, standing for `#`.
  void add(std::string_view name, std::string_view signature, operation perform,
           price costs = price::one, growth grows = growth::by_type);

  std::map<std::string, std::vector<overload>, std::less<>> all;
};

void add_operators(function_table& to);
void add_conversions(function_table& to);
void add_strings(function_table& to);
void add_formatting(function_table& to);
void add_patterns(function_table& to);
void add_lists(function_table& to);
void add_optionals(function_table& to);
void add_math(function_table& to);
void add_times(function_table& to);
void add_addresses(function_table& to);
void add_urls(function_table& to);
void add_quantities(function_table& to);
void add_versions(function_table& to);
void add_authorizer(function_table& to);

} // namespace troupe::cel
