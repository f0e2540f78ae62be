// What routes and proxy_options mean for a packet, without a word about rules.
#pragma once

#include "netd/proxy/applier.hpp"
#include "tests/unit/netd/packets/packet.hpp"

namespace troupe::netd::packets {

/// All that an applier was told.
struct orders {
  proxy_options options{};
  std::map<std::string, std::vector<service_route>> services{};
};

/// Of a client that has no affinity yet.
fate expected_fate(const orders& given, const machine& on, const packet& p);

} // namespace troupe::netd::packets
