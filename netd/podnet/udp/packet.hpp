// What the overlay reads of an IP packet, and the ICMP error that it makes for one. Pure.
#pragma once

#include "config/base/ip_range.hpp"

#include <span>
#include <vector>

namespace troupe::netd {

using packet_bytes = std::span<const std::uint8_t>;

/// One address, from the 4 or 16 bytes at `bytes`.
ip_range address_at(ip_family family, const void* bytes);

struct packet_ends {
  ip_range from;
  ip_range to;
};
/// Nothing unless it is IPv4 or IPv6, and exactly as long as its header says.
std::optional<packet_ends> ends_of(packet_bytes packet);

/// The whole IP packet that tells the sender that there is no route, in the name of the
/// destination. At most 576 bytes, or 1280 for IPv6. Empty where no error may be sent: for ICMP
/// errors, later fragments, multicasts, packets without a sender, and what is no packet.
std::vector<std::uint8_t> unreachable_for(packet_bytes packet);

} // namespace troupe::netd
