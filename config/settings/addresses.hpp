// Addresses and networks as text. Only for the .cpp files of this folder.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/base/result.hpp"
#include "config/settings/up.hpp"

namespace troupe::settings {

/// Nothing unless it has a prefix length.
std::optional<ip_range> parse_cidr(const std::string& text);
/// HOST:PORT, without a scheme.
bool is_host_and_port(const std::string& text);

/// Before the sources are read: empties what `complete` derives unless one of them gives it.
void leave_open(master& what);
void leave_open(node& what);
void leave_open(up& what);
/// After that. Moves what follows a comma to the secondary setting, gives IPv6 addresses their
/// usual spelling, and derives clusterDNS. bindAddress 0.0.0.0 becomes :: on a machine that goes by
/// an IPv6 address. Fails if a comma and a secondary setting disagree.
result<void> complete(master& what);
result<void> complete(node& what);
result<void> complete(up& what);

} // namespace troupe::settings
