// What expressions compute with. A value owns nothing: it points into a JSON tree, a program or
// the memory of an evaluation, and lives as long as these.
#pragma once

#include "config/schema/schema.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace troupe::cel {

using json = nlohmann::json;
class evaluation;

/// Of values and of types.
enum class kind : std::uint8_t {
  null,
  boolean,
  integer,
  natural, // uint
  real,    // double
  string,
  bytes,
  list,
  map,
  duration,
  timestamp,
  type,
  optional,
  quantity,
  url,
  ip,
  cidr,
  semver,
  format,
  authorizer,
  path_check,
  group_check,
  resource_check,
  decision,
  object, // has the fields that a schema names
  error,
  // of types only
  dyn,
  unset,    // what an empty list has
  parameter // T, K or V of a function's signature
};
/// As expressions write it: "int", "net.IP".
std::string_view name_of(kind what);
std::optional<kind> kind_named(std::string_view name);

struct value {
  kind what = kind::null;
  bool in_tree = false;   // list, map, object: `held` is a JSON tree
  std::int16_t zone = 0;  // timestamp: minutes east of UTC that it was written with
  std::uint32_t size = 0; // bytes of a text, entries of a list or map, nanoseconds of a timestamp
  union {
    std::int64_t integer = 0; // also 0 or 1 of a bool, nanoseconds of a duration, Unix seconds
    std::uint64_t natural;
    double real;
    const void* held; // characters, elements, entries; an optional's value or null
  };
  /// Of a tree its schema::type, of a constant pattern its compiled form; null: there is none.
  const void* beside = nullptr;

  bool is(kind k) const { return what == k; }
  bool failed() const { return is(kind::error); }
  bool is_true() const { return is(kind::boolean) && integer != 0; }
  bool is_number() const { return is(kind::integer) || is(kind::natural) || is(kind::real); }
  /// Where no types are known, an object is a map like any other.
  bool has_keys() const { return is(kind::map) || is(kind::object); }
  /// Of a string, bytes, the name of a type, the message of an error.
  std::string_view text() const { return {static_cast<const char*>(held), size}; }
  template <class T> const T& as() const { return *static_cast<const T*>(held); }
  const schema::type* tree_type() const { return static_cast<const schema::type*>(beside); }
};

struct entry {
  value key;
  value mapped;
};

inline value of_integer(std::int64_t number, kind what = kind::integer) {
  value out{what};
  out.integer = number;
  return out;
}
inline value of_size(std::size_t size) { return of_integer(static_cast<std::int64_t>(size)); }
inline value of_bool(bool truth) { return of_integer(truth ? 1 : 0, kind::boolean); }
inline value of_natural(std::uint64_t number) {
  value out{kind::natural};
  out.natural = number;
  return out;
}
inline value of_real(double number) {
  value out{kind::real};
  out.real = number;
  return out;
}
inline value pointing(kind what, const void* held, std::size_t size = 0) {
  value out{what, false, 0, static_cast<std::uint32_t>(size)};
  out.held = held;
  return out;
}
/// These three copy nothing.
inline value of_text(std::string_view text, kind what = kind::string) {
  return pointing(what, text.data(), text.size());
}
inline value of_list(std::span<const value> all) {
  return pointing(kind::list, all.data(), all.size());
}
inline value of_error(const char* message) { return of_text(message, kind::error); }
inline value none() { return pointing(kind::optional, nullptr); }
inline value no_overload() { return of_error("no such overload"); }

/// Sorts the entries and points to them. An error if a key cannot be one, or stands twice unless
/// the `last_wins`.
value of_map(std::span<entry> all, evaluation& run, bool last_wins = false);
/// A tree as its schema reads it (dates, durations, bytes, objects); `of` null: as JSON.
value of_tree(const json& tree, const schema::type* of, evaluation& run);
/// Nothing for what JSON cannot say.
std::optional<json> to_tree(const value& v, evaluation& run);

/// `index` is less than the list's size.
value element(const value& list, std::size_t index, evaluation& run);
std::span<const value> elements(const value& list, evaluation& run);
/// Of a map or an object, in the order of the keys.
std::span<const entry> entries(const value& map, evaluation& run);
/// Of a map or an object; an object's field that is null is absent.
std::optional<value> look_up(const value& map, const value& key, evaluation& run);

/// Numbers are equal across their types; lists that a schema calls sets or maps, in any order.
bool equal(const value& a, const value& b, evaluation& run);
bool has_element(std::span<const value> all, const value& wanted, evaluation& run);
/// -1, 0 or 1; nothing if the two have no order.
std::optional<int> order(const value& a, const value& b);
/// Of any number.
double as_real(const value& number);

} // namespace troupe::cel
