// Settings of a node, with Kubernetes' names and defaults where it has them: the rows of node.def.
#pragma once

#include "config/settings/common.hpp"

namespace troupe::settings {

enum class runtime_kind : std::uint8_t { containerd, simulated };
enum class proxy_mode : std::uint8_t { nftables, iptables, ipvs, userspace, none };
enum class pod_network : std::uint8_t { vxlan, udp, bgp, host_gw, none };

struct node {
#define SETTING(key, type, field, standard, ...) type field = standard;
#include "config/settings/node.def"
  networks net;
  links link;

  bool operator==(const node&) const = default;
};

} // namespace troupe::settings
