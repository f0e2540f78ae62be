// What a node tells its DNS server, as bytes. Both are the same program. Inside netd/dns only.
#pragma once

#include "netd/dns/server.hpp"

#include <variant>

namespace troupe::dns {

/// The descriptors that the server is started with.
enum handed : int {
  orders_fd = 3,
  udp_fd,
  tcp_fd,
  meeting_fd,     // listens: who connects gets these three, and may then send a byte to end it
  counters_fd,    // memory
  predecessor_fd, // connected to its meeting_fd; closed if there is none
};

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
