// Sets of addresses of either IP family. Pure.
#pragma once

#include "config/base/ip_range.hpp"

#include <vector>

namespace troupe::netd {

/// One address, 0.0.0.0, if the text is no range.
inline ip_range range_of(const std::string& text) {
  return ip_range::parse(text).value_or(ip_range{});
}

/// Exactly the same addresses in the fewest ranges, ascending, as text.
std::vector<std::string> merged(std::vector<ip_range> all);

/// The address `n` after the range's first, as text; empty if `range` is no range, or too small.
std::string address_in(const std::string& range, std::uint32_t n);

/// With `between` between them.
std::string joined(const std::vector<std::string>& all, const std::string& between = ", ");

inline constexpr std::size_t most_named = 4;
/// The first `most_named`, joined, and "more" for the others.
std::string first_of(std::vector<std::string> all);

} // namespace troupe::netd
