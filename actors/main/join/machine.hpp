// What a machine knows of itself: its name and its addresses.
#pragma once

#include "actors/kernel/links/transport.hpp"
#include "config/base/ip_range.hpp"

#include <string>

namespace troupe::join {

/// The host's whole name, in lower case.
std::string host_name();
/// The source address of a packet to there (nothing is sent); empty: there is no way.
std::string own_address_towards(const kernel::endpoint& to);
/// That of the default route; empty: there is none.
std::string own_address(ip_family of = ip_family::v4);
/// 0.0.0.0 or ::.
inline bool is_wildcard(const std::string& text) { return text == "0.0.0.0" || text == "::"; }
/// IPv4 or IPv6.
bool is_address(const std::string& text);

} // namespace troupe::join
