// What is known of a value before an expression runs: its type, and how large it can be.
#pragma once

#include "config/cel/value.hpp"

#include <string>
#include <vector>

namespace troupe::cel {

/// In bytes; bounds whatever a schema leaves unbounded.
inline constexpr std::uint64_t largest_request = 3U << 20U;
inline constexpr std::uint64_t largest_text = largest_request - 2;

struct type {
  kind what = kind::dyn;
  /// Bytes of a text, entries of a list or map, at most.
  std::uint64_t most = largest_text;
  std::vector<type> parts{};            // list, optional: what it holds; map: key and value
  const schema::type* source = nullptr; // object: has its fields; null: it may have any
  std::string name{};                   // of a parameter, and of an object that is written out

  bool is(kind k) const { return what == k; }
  /// Anything may turn up.
  bool open() const { return is(kind::dyn) || is(kind::unset) || is(kind::error); }
  /// What a list or an optional holds, a map's values; dyn of all else.
  type inner() const { return parts.empty() ? type{} : parts.back(); }
};

type scalar(kind what);
type list_of(type each, std::uint64_t most);
type map_of(type key, type each, std::uint64_t most);
type optional_of(type held);
/// "list(int)"
std::string to_string(const type& t);
/// The type that has the values of both; nothing if only dyn would.
std::optional<type> join(const type& a, const type& b);

kind kind_of(const schema::type& of);
/// `of` outlives the result.
type type_of(const schema::type& of);
/// The bytes of the shortest JSON that `of` allows.
std::uint64_t least_bytes(const schema::type& of);

/// Arithmetic of costs and sizes: stays at the largest number instead of overflowing.
std::uint64_t plus(std::uint64_t a, std::uint64_t b);
std::uint64_t times(std::uint64_t a, std::uint64_t b);

} // namespace troupe::cel
