// Between ip_range and libnl's addresses. Inside netd/host only.
#pragma once

#include "config/base/ip_range.hpp"
#include "netd/host/netlink.hpp"

#include <cstring>

namespace troupe::host {

inline nl_addr_ptr address_of_range(const ip_range& r) {
  nl_addr_ptr out{nl_addr_build(r.family == ip_family::v4 ? AF_INET : AF_INET6, r.base.data(),
                                static_cast<std::size_t>(width_of(r.family) / 8))};
  nl_addr_set_prefixlen(out.get(), r.bits);
  return out;
}

/// Of an IPv4 or IPv6 address; host bits stay.
inline ip_range range_of_address(const nl_addr* address) {
  ip_range out{.family = nl_addr_get_family(address) == AF_INET ? ip_family::v4 : ip_family::v6,
               .bits = static_cast<int>(nl_addr_get_prefixlen(address))};
  std::memcpy(out.base.data(), nl_addr_get_binary_addr(address),
              std::min<std::size_t>(nl_addr_get_len(address), out.base.size()));
  return out;
}

} // namespace troupe::host
