// Packets that this machine takes in though no interface has their address.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/base/result.hpp"

#include <vector>

namespace troupe::host {

/// Makes all addresses of the range this machine's own. True: they were not yet.
result<bool> claim_range(const ip_range& range);
/// Whether there is such a range.
bool claims_ranges(ip_family of);
/// Takes back all of that family, and returns them.
result<std::vector<ip_range>> release_ranges(ip_family of);

/// Packets that come in with such a firewall mark go to the hook `input`, whatever their address.
struct marked_packets {
  ip_family family = ip_family::v4;
  std::uint32_t mark = 0;
  std::uint32_t mask = 0;
};
/// Adds two routing rules and a routing table. True: some of that was missing.
result<bool> take_in(const marked_packets& these);
/// Whether that table is there.
bool takes_in(const marked_packets& these);
/// Removes them. None is no failure.
result<void> let_pass(const marked_packets& these);

} // namespace troupe::host
