// What several libraries and the evaluator use. A reader answers an error for a text of another
// form.
#pragma once

#include "config/cel/library/functions.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace troupe::cel {

inline bool is_digit(char c) { return c >= '0' && c <= '9'; }
template <class T> int three_way(const T& a, const T& b) { return a < b ? -1 : b < a ? 1 : 0; }
/// For a value of the wrong kind: its own error, if it is one.
inline value refusal_of(const value& v) { return v.failed() ? v : no_overload(); }
inline value first_argument(arguments a, evaluation&) { return a[0]; }
/// isURL() of url().
template <operation Read> value succeeds(arguments a, evaluation& run) {
  return of_bool(!Read(a, run).failed());
}

/// Takes what stands before `separator` off the text, and the separator; all if there is none.
inline std::string_view cut(std::string_view& text, char separator) {
  auto out = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(out.size() + 1, text.size()));
  return out;
}

/// Nothing unless the whole text is a number within T.
template <class T> std::optional<T> read_whole(std::string_view text, int base = 10) {
  T out{};
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out, base);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional{out}
                                                                  : std::nullopt;
}
value read_real(std::string_view text);
value read_base64(std::string_view text, evaluation& run);
/// RFC 3339, of the years 1 to 9999.
value read_timestamp(std::string_view text);
/// As a schema's format has it: "1h30m", and also "2d", "1 week".
value read_lenient_duration(std::string_view text);

bool is_url(const value& text, evaluation& run);

/// What string() makes of it; the name of its type if it has no such form.
std::string plain_text(const value& v);
std::string time_text(const value& timestamp_or_duration);
std::string quoted_text(std::string_view text);
/// Two digits a byte, in upper case.
std::string hex_text(std::string_view bytes);

/// Of two numbers or durations of one kind.
value sum_of(const value& a, const value& b);
/// The least (`sign` -1) or greatest (1) of at least one.
value extreme_of(std::span<const value> all, int sign, evaluation& run);
/// A list of the keys, in the order of their values.
value keys_by_values(std::span<entry> all, evaluation& run);
int order_of_quantities(const value& a, const value& b);
int order_of_versions(const value& a, const value& b);
std::optional<value> member_of_tree(const value& map, std::string_view name, evaluation& run);

} // namespace troupe::cel
