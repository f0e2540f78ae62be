// What a node tells its DNS server, as bytes. Both are the same program. Inside netd/dns only.
#pragma once

#include "netd/apart/handover.hpp"
#include "netd/dns/apart.hpp"

#include <variant>

namespace troupe::dns {

inline constexpr apart::kind server_kind{apart_word.data(), "troupe-dns", "the DNS server", "DNS"};

/// The first order.
struct commission {
  server_options options;
  std::string meeting;
};
struct forwarding {
  name domain;
  std::vector<upstream> to;
};
using order = std::variant<commission, changes<service>, changes<slice>, forwarding>;

/// With its length in front, as a std::uint64_t.
std::string packed(order what);
/// Without the length.
order unpacked(std::string_view bytes);

} // namespace troupe::dns
