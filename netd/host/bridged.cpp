#include "netd/host/bridged.hpp"

#include "netd/host/command.hpp"
#include "netd/host/sysctl.hpp"

namespace troupe::host {

bool load_bridge_filter() {
  if (read_sysctl(bridged_setting))
    return true;
  return output_of({"modprobe", "--quiet", "br_netfilter"}) && read_sysctl(bridged_setting);
}

bool bridged_packets_pass() {
  auto now = read_sysctl(bridged_setting);
  return now && *now == "1";
}

} // namespace troupe::host
