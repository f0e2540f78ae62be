// Messages from and to their bytes, by ldns.
#pragma once

#include "netd/dns/message.hpp"

namespace troupe::dns {

inline constexpr std::size_t header_bytes = 12;
inline constexpr std::size_t plain_datagram = 512; // bytes, without EDNS
inline constexpr std::size_t longest_message = 65535;

/// Nothing: these bytes are no message. Records of other classes than Internet are left out.
std::optional<message> decode(std::string_view bytes);

/// At most `limit` bytes (512 to 65,535) for a message with one question or none. Additional
/// records go first; if more must go, the message says that it is truncated and keeps the first
/// answers, for clients that never ask again by TCP. Malformed records are left out.
std::string encode(message what, std::size_t limit = longest_message);

} // namespace troupe::dns
