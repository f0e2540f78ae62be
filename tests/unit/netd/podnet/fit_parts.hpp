// What the tests of netd/upkeep/fit.hpp share.
#pragma once

#include "netd/model/ranges.hpp"
#include "netd/upkeep/fit.hpp"

namespace troupe::netd {

using texts = std::vector<std::string>;

inline std::string summary(const fitted& f) {
  texts out;
  for (const auto& one : f.findings)
    out.push_back(one.reason + (one.is == checkup::severity::unfit ? "!" : ""));
  return joined(out);
}

inline const offer by_default{pod_mode::vxlan, true, 8472, 84};
inline const podnet_options of_n0{.node = "n0",
                                  .cluster_cidr = "10.244.0.0/16",
                                  .service_cidr = "10.96.0.0/12",
                                  .second_cluster_cidr = "fd00::/48",
                                  .accepts = by_default};

inline machine_networks machine_with(const std::vector<host::route>& more) {
  machine_networks out{.address = "192.0.2.10"};
  out.routes = {{{out.address, "", "eth0"}, false, false, true},
                {{"192.0.2.0/24", "", "eth0"}},
                {{"0.0.0.0/0", "192.0.2.1", "eth0"}}};
  for (const auto& r : more)
    out.routes.push_back({r});
  return out;
}

inline node_network node_at(const std::string& address, int number,
                            std::optional<offer> offers = by_default) {
  return {address,
          "10.244." + std::to_string(number) + ".0/24",
          true,
          true,
          instant{std::chrono::seconds{number}},
          true,
          {},
          {},
          offers};
}

} // namespace troupe::netd
