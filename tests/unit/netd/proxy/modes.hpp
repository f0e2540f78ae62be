// The proxy modes, as one table for all tests with real packets.
#pragma once

#include "netd/proxy/modes.hpp"

namespace troupe::netd {

struct tested_mode {
  std::string name;
  proxy_choice choice; // without families
  /// Shell commands that damage the rules for `web`. $ip is ip or ip6, and $web its address.
  std::vector<std::string> damages;
  std::string harmless;  // changes somebody else's rules
  bool optional = false; // it is skipped on a machine that refuses it
  bool carries = false;  // its connections end when another mode takes over
};

inline tested_mode nftables_mode() {
  return {"nftables",
          {},
          {"nft flush chain $ip troupe dispatch", "nft add rule $ip troupe s16 drop",
           "nft delete element $ip troupe services { $web . tcp . 80 }",
           "nft add element $ip troupe refused { tcp . 99 }", "nft flush set $ip troupe exempt",
           "nft add chain $ip troupe x", "nft add table $ip troupe '{ flags dormant; }'",
           "nft add chain $ip troupe output '{ policy drop; }'", "nft delete table $ip troupe"},
          "nft 'add table ip others; delete table ip others'"};
}

inline tested_mode iptables_mode(iptables::back_end by) {
  const std::string variant = by == iptables::back_end::nft ? "-nft" : "-legacy";
  const auto run = "${ip}tables" + variant + " --wait ";
  return {"iptables" + variant,
          {.kind = proxy_kind::iptables, .iptables_back_end = by},
          {run + "-t nat -F", run + "-F", run + "-t nat -D OUTPUT -j TROUPE_DISPATCH",
           run + "-t nat -A OUTPUT -j TROUPE_DISPATCH", run + "-I TROUPE_REFUSE -j DROP",
           run + "-t nat -R TROUPE_SERVICES 1 -d $web -j ACCEPT", run + "-N TROUPE_X",
           run + "-t nat -F; " + run + "-t nat -X"},
          run + "-I FORWARD -i docker0 -j ACCEPT",
          by == iptables::back_end::legacy};
}

inline tested_mode ipvs_mode() {
  return {"ipvs",
          {.kind = proxy_kind::ipvs},
          {"ipvsadm -C", "ipvsadm -Sn | sed -n 's/^-a/-e/; s/-w 1$/-w 0/p' | ipvsadm -R",
           "ipvsadm -Sn | sed -n 's/^-A/-E/; s/-s rr/-s lc/p' | ipvsadm -R",
           "echo 0 >/proc/sys/net/ipv4/vs/conntrack", "nft flush map $ip troupe smarks",
           "nft delete table $ip troupe"},
          nftables_mode().harmless,
          true,
          true};
}

inline tested_mode userspace_mode() {
  return {"userspace",
          {.kind = proxy_kind::userspace},
          {"for v in 4 6; do ip -$v route flush table local proto 84; done",
           "nft flush chain $ip troupe detour", "nft delete table $ip troupe"},
          nftables_mode().harmless,
          false,
          true};
}

inline const std::vector<tested_mode> tested_modes{
  nftables_mode(), iptables_mode(iptables::back_end::nft),
  iptables_mode(iptables::back_end::legacy), ipvs_mode(), userspace_mode()};

} // namespace troupe::netd
