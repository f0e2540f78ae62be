// A routing table beside the main one, and the rules that lead to it, in the caller's network
// namespace.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/base/result.hpp"

#include <set>

namespace troupe::host {

/// Packets to that range look into `table` (256 to 32765) before the main table; its number is the
/// rule's priority too. False: the rule was there.
result<bool> add_table_rule(const ip_range& to, std::uint32_t table);

/// The destinations of its routes, of both families, as CIDRs.
result<std::set<std::string>> table_destinations(std::uint32_t table);

/// Removes all rules that lead to it, and its routes. None is no failure.
result<void> remove_table(std::uint32_t table);

} // namespace troupe::host
