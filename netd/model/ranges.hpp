// Sets of IPv4 addresses. Pure.
#pragma once

#include "config/api/cluster_addresses.hpp"

#include <vector>

namespace troupe::netd {

using api::ipv4_range;

inline bool overlap(const ipv4_range& a, const ipv4_range& b) { return a.holds(b) || b.holds(a); }

/// One address, 0.0.0.0, if the text is no range.
inline ipv4_range range_of(const std::string& text) {
  return ipv4_range::parse(text).value_or(ipv4_range{});
}

/// Exactly the same addresses in the fewest ranges, ascending, as text.
std::vector<std::string> merged(std::vector<ipv4_range> all);

/// The address `n` after the range's first, as text; empty if `range` is no range.
std::string address_in(const std::string& range, std::uint32_t n);

/// With `between` between them.
std::string joined(const std::vector<std::string>& all, const std::string& between = ", ");

inline constexpr std::size_t most_named = 4;
/// The first `most_named`, joined, and "more" for the others.
std::string first_of(std::vector<std::string> all);

} // namespace troupe::netd
