// What the parsers of this folder share.
#pragma once

#include "config/base/failure.hpp"

#include <charconv>
#include <optional>

namespace troupe::batch {

inline failure malformed(std::string why) {
  return {.reason = reason::invalid, .message = std::move(why)};
}

/// The pieces between any of `marks`, empty ones too.
inline std::vector<std::string_view> pieces(std::string_view text, std::string_view marks) {
  std::vector<std::string_view> out;
  for (auto at = text.find_first_of(marks); at != text.npos; at = text.find_first_of(marks)) {
    out.push_back(text.substr(0, at));
    text.remove_prefix(at + 1);
  }
  out.push_back(text);
  return out;
}

/// Decimal digits as a number in [0, 2^31); nullopt for anything else.
inline std::optional<std::int64_t> natural(std::string_view text) {
  std::int32_t value = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size() || text.starts_with('-'))
    return std::nullopt;
  return value;
}

} // namespace troupe::batch
