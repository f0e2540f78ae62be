// What the tests of overlays with real packets share.
#pragma once

#include "netd/podnet/vxlan.hpp"
#include "netd/proxy/modes.hpp"
#include "netd/upkeep/removal.hpp"
#include "tests/unit/netd/podnet/site.hpp"

namespace troupe::netd {

using spaces::connection;
using spaces::inside;
using spaces::plug;

/// What a service proxy does, at its worst: the mark stays on the packet, and ports are random.
inline const std::string any_proxy =
  "nft 'table ip p { chain a { type nat hook prerouting priority -100; "
  "tcp dport 30080 meta mark set 0x4000 dnat to 10.244.3.2:8080; udp "
  "dport 8472 fib daddr type local dnat to 10.244.1.2; }; "
  "chain b { type nat hook postrouting priority 100; meta mark & "
  "0x4000 != 0 masquerade fully-random; "
  "ip saddr 10.244.0.0/16 ip daddr != 10.244.0.0/16 masquerade; }; }'";
inline const std::string block_vxlan =
  "nft 'table inet t { chain c { type filter hook forward priority 0; udp dport 8472 drop; }; }'";

inline bool has_vxlan_device(const site_node& n) {
  const inside there{n.ns};
  return host::link_exists(vxlan_device);
}

/// Of that size; sent again, as a path's MTU costs the first.
inline bool datagram_passes(const site_pod& from, const site_pod& to, std::size_t size,
                            std::size_t family = 0) {
  const plug in{to.ns, SOCK_DGRAM, to.addresses.at(family), 9000};
  const plug out{from.ns, SOCK_DGRAM, to.addresses.at(family), 9000};
  REQUIRE(in.listens());
  for (int attempt = 0; attempt < 100; ++attempt)
    if (out.put(std::string(size, 'x')); in.take(100).size() == size)
      return true;
  return false;
}

} // namespace troupe::netd
