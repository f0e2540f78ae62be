#include "actors/network/drivers.hpp"

#include "config/settings/families.hpp"
#include "netd/host/link.hpp"
#include "netd/proxy/modes.hpp"
#include "netd/upkeep/upkeep.hpp"

namespace troupe::network {
namespace {

netd::proxy_choice proxy_choice_of(const settings::node& of) {
  netd::proxy_choice out{.ipvs_scheduler = of.ipvs_scheduler, .data_dir = of.data_dir};
  switch (of.proxy) {
  case settings::proxy_mode::iptables: out.kind = netd::proxy_kind::iptables; break;
  case settings::proxy_mode::ipvs: out.kind = netd::proxy_kind::ipvs; break;
  case settings::proxy_mode::userspace: out.kind = netd::proxy_kind::userspace; break;
  default: break;
  }
  for (const auto& pods : settings::pod_ranges(of.net)) {
    const auto family = family_of(pods);
    auto exempt = of.not_masqueraded;
    std::erase_if(exempt, [&](const auto& range) { return family_of(range) != family; });
    out.families.push_back(
      {.cluster_cidr = pods,
       .service_cidr = settings::of_family(settings::service_ranges(of.net), family),
       .no_masquerade = std::move(exempt),
       .family = family});
  }
  return out;
}

} // namespace

std::string cni_folder(const settings::node& of) {
  if (!of.cni_folder.empty())
    return of.cni_folder;
  return of.runtime_endpoint.empty() ? of.data_dir + "/cni/net.d" : "/etc/cni/net.d";
}

netd::podnet_options podnet_options_of(const settings::node& of) {
  return {.node = of.name,
          .cluster_cidr = of.net.pod_cidr,
          .cni_file = cni_folder(of) + "/10-troupe.conflist",
          .ipam_dir = of.data_dir + "/cni/addresses",
          .device = of.fabric_interface,
          .service_cidr = of.net.service_cidr};
}

result<drivers> make_drivers(const settings::node& of, std::function<netd::surroundings()> around) {
  if (of.runtime == settings::runtime_kind::simulated)
    return drivers{};
  if (!around)
    around = [address = of.address] { return netd::surroundings{.address = address}; };
  netd::upkeep::parts out{podnet_options_of(of), {}, {}, std::move(around), of.manage_firewall};
  if (!of.fabric_interface.empty() && !host::link_exists(of.fabric_interface))
    return failure{.reason = reason::invalid,
                   .message = "iface: there is no interface " + of.fabric_interface + " here"};
  switch (of.network) {
  case settings::pod_network::vxlan:
  case settings::pod_network::host_gw:
    out.pods = std::make_unique<netd::host_gateway>(out.options);
    break;
  case settings::pod_network::none: break;
  default:
    return failure{.reason = reason::invalid,
                   .message = "podNetwork tun and bgp are not built; use vxlan, host-gw or none"};
  }
  if (of.proxy != settings::proxy_mode::none) {
    OR_RETURN(out.rules, netd::open_proxy(proxy_choice_of(of)));
  }
  if (!out.rules && !out.pods)
    return drivers{};
  auto all = std::make_shared<netd::upkeep>(std::move(out));
  return drivers{all->as_proxy(), all->as_pod_network(), all};
}

result<void> clean_up(const drivers& of) {
  result<void> first;
  if (of.proxy)
    first = of.proxy->close();
  if (of.pods)
    if (auto done = of.pods->close(); !done && first)
      first = std::move(done);
  return first;
}

} // namespace troupe::network
