#include "config/cel/type.hpp"

#include "config/schema/bounds.hpp"

#include <algorithm>

namespace troupe::cel {
namespace {

std::size_t weight_of(const type& t) {
  std::size_t out = 1;
  for (const auto& part : t.parts)
    out += weight_of(part);
  return out;
}

/// A short expression can double a type again and again: what is heavy becomes dyn.
type light(type t) {
  constexpr std::size_t heaviest = 32;
  return weight_of(t) > heaviest ? type{} : std::move(t);
}

std::optional<std::uint64_t> stated(const schema::type& of,
                                    std::optional<std::int64_t> schema::bounds::*which) {
  if (auto bound = of.within ? of.within->*which : std::nullopt)
    return std::max<std::int64_t>(*bound, 0);
  return std::nullopt;
}

std::uint64_t longest_text(const schema::type& of) {
  constexpr std::uint64_t bytes_of_a_character = 4;
  if (auto length = stated(of, &schema::bounds::max_length))
    return times(*length, of.format == "byte" ? 1 : bytes_of_a_character);
  if (!of.within || of.within->values.empty())
    return largest_text;
  std::uint64_t out = 0;
  for (const auto& one : of.within->values)
    if (const auto* text = one.get_ptr<const std::string*>())
      out = std::max<std::uint64_t>(out, text->size());
  return out;
}

} // namespace

std::uint64_t plus(std::uint64_t a, std::uint64_t b) {
  return __builtin_add_overflow(a, b, &a) ? UINT64_MAX : a;
}
std::uint64_t times(std::uint64_t a, std::uint64_t b) {
  return __builtin_mul_overflow(a, b, &a) ? UINT64_MAX : a;
}

type scalar(kind what) { return {what, 1}; }
type list_of(type each, std::uint64_t most) { return {kind::list, most, {light(std::move(each))}}; }
type map_of(type key, type each, std::uint64_t most) {
  return {kind::map, most, {light(std::move(key)), light(std::move(each))}};
}
type optional_of(type held) {
  auto most = held.most;
  return {kind::optional, most, {light(std::move(held))}};
}

std::string to_string(const type& t) {
  if (!t.name.empty())
    return t.name;
  std::string out{t.is(kind::duration)    ? "duration"
                  : t.is(kind::timestamp) ? "timestamp"
                                          : name_of(t.what)};
  for (const auto& part : t.parts)
    out += (&part == t.parts.data() ? "(" : ", ") + to_string(part);
  return t.parts.empty() ? out : out + ")";
}

std::optional<type> join(const type& a, const type& b) {
  if (a.is(kind::unset) || (a.is(kind::null) && !b.is(kind::unset)))
    return b;
  if (b.is(kind::unset) || b.is(kind::null))
    return a;
  auto most = std::max(a.most, b.most);
  if (a.open() || b.open())
    return type{kind::dyn, most};
  if (a.what != b.what)
    return std::nullopt;
  type out{a.what, most, {}, a.source == b.source ? a.source : nullptr, a.name};
  for (std::size_t i = 0; i < a.parts.size(); ++i) {
    auto part = join(a.parts[i], b.parts[i]);
    if (!part)
      return std::nullopt;
    out.parts.push_back(std::move(*part));
  }
  return out;
}

kind kind_of(const schema::type& of) {
  switch (of.what) {
  case schema::shape::object: return kind::object;
  case schema::shape::array: return kind::list;
  case schema::shape::map: return kind::map;
  case schema::shape::integer: return kind::integer;
  case schema::shape::number: return kind::real;
  case schema::shape::boolean: return kind::boolean;
  case schema::shape::string:
    return of.format == "byte"                               ? kind::bytes
           : of.format == "duration"                         ? kind::duration
           : of.format == "date" || of.format == "date-time" ? kind::timestamp
                                                             : kind::string;
  default: return kind::dyn;
  }
}

std::uint64_t least_bytes(const schema::type& of) {
  switch (kind_of(of)) {
  case kind::integer:
  case kind::real:
  case kind::dyn: return 1;
  case kind::boolean: return 4;
  case kind::duration: return 3;
  case kind::timestamp: return of.format == "date" ? 12 : 21;
  default: break;
  }
  std::uint64_t out = 2; // quotes or brackets
  for (const auto& f : of.fields)
    if (of.literal && f.required && f.default_json.empty())
      out += f.name.size() + least_bytes(*f.of) + 4;
  return out;
}

// Kubernetes takes keys, numbers and objects to have no size. Definitions that it accepts count on
// that.
type type_of(const schema::type& of) {
  auto count = [&](auto bound, std::uint64_t bytes_around_each) {
    return stated(of, bound).value_or(largest_text
                                      / (least_bytes(*of.element) + bytes_around_each));
  };
  switch (auto what = kind_of(of)) {
  case kind::list: return list_of(type_of(*of.element), count(&schema::bounds::max_items, 1));
  case kind::map:
    return map_of({kind::string, 0}, type_of(*of.element),
                  count(&schema::bounds::max_properties, 6));
  case kind::object: return {what, 0, {}, &of};
  case kind::string:
  case kind::bytes:
  case kind::dyn: return {what, longest_text(of)};
  default: return {what, 0};
  }
}

} // namespace troupe::cel
