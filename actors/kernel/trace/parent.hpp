// A request's `traceparent` (W3C Trace Context): the caller's trace, and its span in it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace troupe::kernel::trace {

struct parent {
  std::string trace; // 32 hexadecimal digits
  std::string span;  // 16
  bool sampled = false;
};

/// "00-TRACE-SPAN-01". Nothing: it is malformed, and to be ignored.
inline std::optional<parent> read_parent(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  if (text.size() != 55 || text.starts_with("ff"))
    return std::nullopt;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (i == 2 || i == 35 || i == 52 ? text[i] != '-' : digits.find(text[i]) == digits.npos)
      return std::nullopt;
  parent out{.trace = std::string{text.substr(3, 32)},
             .span = std::string{text.substr(36, 16)},
             .sampled = digits.find(text.back()) % 2 == 1};
  auto is_zero = [](const std::string& id) { return id.find_first_not_of('0') == id.npos; };
  return is_zero(out.trace) || is_zero(out.span) ? std::nullopt : std::optional{out};
}

} // namespace troupe::kernel::trace
