// Whether packets between two ports of a bridge pass the rules for IP packets.
#pragma once

#include "config/base/ip_range.hpp"

namespace troupe::host {

inline constexpr const char* bridged_setting = "net/bridge/bridge-nf-call-iptables";
inline constexpr const char* bridged_setting_v6 = "net/bridge/bridge-nf-call-ip6tables";

/// Has the kernel load what the settings above belong to (br_netfilter), unless it is there; false:
/// this kernel does not have it, or we may not load it.
bool load_bridge_filter();
/// They do, as that family's setting stands.
bool bridged_packets_pass(ip_family family = ip_family::v4);

} // namespace troupe::host
