// From one type to another.
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"
#include "config/codec/base64.hpp"

#include <array>
#include <cmath>
#include <cstdlib>

namespace troupe::cel {
namespace {

std::string_view without_plus(std::string_view text) {
  return text.substr(text.starts_with('+') && !text.starts_with("+-") ? 1 : 0);
}

value to_integer(arguments a, evaluation& run) {
  const auto overflow = of_error("integer overflow");
  switch (const auto& v = a[0]; v.what) {
  case kind::natural: return v.natural > INT64_MAX ? overflow : of_size(v.natural);
  case kind::real:
    return std::abs(v.real) < 0x1p63 ? of_integer(static_cast<std::int64_t>(v.real)) : overflow;
  case kind::string: {
    run.work(v.size / 8);
    auto read = read_whole<std::int64_t>(without_plus(v.text()));
    return read ? of_integer(*read) : of_error("type conversion error from 'string' to 'int'");
  }
  default: return of_integer(v.integer);
  }
}

value to_natural(arguments a, evaluation& run) {
  const auto overflow = of_error("unsigned integer overflow");
  switch (const auto& v = a[0]; v.what) {
  case kind::integer: return v.integer < 0 ? overflow : of_natural(v.integer);
  case kind::real:
    return v.real >= 0 && v.real < 0x1p64 ? of_natural(static_cast<std::uint64_t>(v.real))
                                          : overflow;
  case kind::string: {
    run.work(v.size / 8);
    auto read = read_whole<std::uint64_t>(v.text());
    return read ? of_natural(*read) : of_error("type conversion error from 'string' to 'uint'");
  }
  default: return v;
  }
}

value to_real(arguments a, evaluation& run) {
  run.work(a[0].size / 8);
  return a[0].is_number() ? of_real(as_real(a[0])) : read_real(without_plus(a[0].text()));
}

value to_bool(arguments a, evaluation&) {
  constexpr auto words = std::to_array<std::string_view>(
    {"0", "1", "f", "t", "F", "T", "false", "true", "False", "True", "FALSE", "TRUE"});
  auto at = std::ranges::find(words, a[0].text());
  return at == words.end() ? of_error("type conversion error from 'string' to 'bool'")
                           : of_bool((at - words.begin()) % 2 == 1);
}

value printed(arguments a, evaluation& run) { return run.text(plain_text(a[0])); }
value text_as_bytes(arguments a, evaluation&) { return of_text(a[0].text(), kind::bytes); }
value bytes_as_text(arguments a, evaluation&) {
  return is_utf8(a[0].text()) ? of_text(a[0].text())
                              : of_error("invalid UTF-8 in bytes, cannot convert to string");
}
value encoded(arguments a, evaluation& run) { return run.text(codec::to_base64(a[0].text())); }
value decoded(arguments a, evaluation& run) { return read_base64(a[0].text(), run); }

std::string real_text(double number) {
  if (!std::isfinite(number))
    return std::isnan(number) ? "NaN" : number > 0 ? "+Inf" : "-Inf";
  std::array<char, 32> room{};
  return {room.data(),
          std::to_chars(room.begin(), room.end(), number, std::chars_format::general).ptr};
}

} // namespace

value read_real(std::string_view text) {
  double out = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (std::isnan(out) && text.size() != 3) // the C library also knows -nan and nan(1)
    error = std::errc::invalid_argument;
  if (error == std::errc::result_out_of_range) { // what is too small is zero
    out = std::strtod(std::string{text}.c_str(), nullptr);
    error = std::isinf(out) ? error : std::errc{};
  }
  return error == std::errc{} && end == text.data() + text.size()
           ? of_real(out)
           : of_error("type conversion error from 'string' to 'double'");
}

value read_base64(std::string_view text, evaluation& run) {
  run.work(text.size() / 8);
  auto bytes = codec::from_base64(std::string{text}.append((4 - text.size() % 4) % 4, '='));
  return bytes ? run.text(*bytes, kind::bytes) : of_error("illegal base64 data");
}

std::string plain_text(const value& v) {
  switch (v.what) {
  case kind::null: return "null";
  case kind::boolean: return v.is_true() ? "true" : "false";
  case kind::integer: return std::to_string(v.integer);
  case kind::natural: return std::to_string(v.natural);
  case kind::real: return real_text(v.real);
  case kind::duration:
  case kind::timestamp: return time_text(v);
  case kind::string:
  case kind::type: return std::string{v.text()};
  default: return std::string{name_of(v.what)};
  }
}

void add_conversions(function_table& to) {
  to.add("int", "# -> int; int uint double string Timestamp Duration", to_integer);
  to.add("uint", "# -> uint; int uint double string", to_natural);
  to.add("double", "# -> double; int uint double string", to_real);
  to.add("bool", "bool -> bool", first_argument);
  to.add("bool", "string -> bool", to_bool);
  to.add("string", "string -> string", first_argument, price::one, growth::same);
  to.add("string", "# -> string; bool int uint double Timestamp Duration", printed, price::one,
         growth::printed);
  to.add("string", "bytes -> string", bytes_as_text, price::read_first, growth::same);
  to.add("bytes", "string -> bytes", text_as_bytes, price::read_first, growth::same);
  to.add("bytes", "bytes -> bytes", first_argument, price::one, growth::same);
  to.add("dyn", "T -> dyn", first_argument, price::one, growth::same);
  to.add("type", "T -> type", [](arguments a, evaluation&) {
    return of_text(name_of(a[0].has_keys() ? kind::map : a[0].what), kind::type);
  });
  to.add("base64.encode", "bytes -> string", encoded, price::read_first);
  to.add("base64.decode", "string -> bytes", decoded, price::read_first, growth::same);
}

} // namespace troupe::cel
