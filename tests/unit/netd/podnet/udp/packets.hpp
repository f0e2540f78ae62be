// IP packets for tests of the overlay.
#pragma once

#include "netd/podnet/udp/packet.hpp"

namespace troupe::netd {

/// The header's checksum is left out.
inline std::vector<std::uint8_t>
packet_between(const std::string& from, const std::string& to, std::uint8_t protocol = 17,
               const std::vector<std::uint8_t>& payload = {1, 2, 3}) {
  const auto byte = [](std::size_t n) { return static_cast<std::uint8_t>(n); };
  const bool v4 = family_of(to) == ip_family::v4;
  const auto length = payload.size() + (v4 ? 20 : 0);
  auto out =
    v4 ? std::vector<
      std::uint8_t>{0x45, 0, byte(length >> 8U), byte(length), 0, 0, 0, 0, 64, protocol, 0, 0}
       : std::vector<std::uint8_t>{0x60, 0, 0, 0, byte(length >> 8U), byte(length), protocol, 64};
  for (const auto& end : {from, to}) {
    const auto address = ip_range::parse(end).value().base;
    out.insert(out.end(), address.begin(), address.begin() + (v4 ? 4 : 16));
  }
  out.insert(out.end(), payload.begin(), payload.end());
  return out;
}

} // namespace troupe::netd
