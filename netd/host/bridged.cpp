#include "netd/host/bridged.hpp"

#include "netd/host/command.hpp"
#include "netd/host/sysctl.hpp"

namespace troupe::host {

bool load_bridge_filter() {
  if (read_sysctl(bridged_setting))
    return true;
  return output_of({"modprobe", "--quiet", "br_netfilter"}) && read_sysctl(bridged_setting);
}

bool bridged_packets_pass(ip_family family) {
  auto now = read_sysctl(family == ip_family::v4 ? bridged_setting : bridged_setting_v6);
  return now && *now == "1";
}

} // namespace troupe::host
