#include "actors/network/drivers.hpp"

#include "config/settings/families.hpp"
#include "netd/host/link.hpp"
#include "netd/host/sysctl.hpp"
#include "netd/proxy/modes.hpp"
#include "netd/upkeep/carriers.hpp"
#include "netd/upkeep/upkeep.hpp"

#include <sched.h>
#include <thread>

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

netd::offer offer_of(const settings::node& of) {
  using netd::pod_mode;
  using settings::pod_network;
  return {.mode = of.network == pod_network::vxlan ? pod_mode::vxlan
                  : of.network == pod_network::udp ? pod_mode::udp
                  : of.network == pod_network::bgp ? pod_mode::bgp
                                                   : pod_mode::routes,
          .direct = of.direct_routing,
          .vxlan_port = of.vxlan_port,
          .vxlan_id = of.vxlan_id,
          .udp_port = of.udp_overlay_port,
          .bgp_port = of.bgp_port};
}

netd::bgp_options bgp_options_of(const settings::node& of) {
  netd::bgp_options out;
  out.asn = of.bgp_asn;
  out.mesh = of.bgp_mesh;
  out.routers.insert(of.bgp_peers.begin(), of.bgp_peers.end());
  out.password_file = of.bgp_password_file;
  return out;
}

result<void> check_network(const settings::node& of) {
  auto refused = [](std::string why) {
    return failure{.reason = reason::invalid, .message = std::move(why)};
  };
  if (!of.fabric_interface.empty() && !host::link_exists(of.fabric_interface))
    return refused("iface: there is no interface " + of.fabric_interface + " here");
  const bool ipv6 = netd::has_ipv6(settings::pod_ranges(of.net));
  if (const auto least = netd::carried_mtu(0, 0, ipv6); of.pod_mtu != 0 && of.pod_mtu < least)
    return refused("podMTU: " + std::to_string(of.pod_mtu) + " is too small for "
                   + (ipv6 ? "IPv6" : "IPv4") + "; give at least " + std::to_string(least)
                   + ", or 0");
  if (of.vxlan_port == of.udp_overlay_port)
    return refused("vxlanPort and udpOverlayPort are both " + std::to_string(of.vxlan_port)
                   + "; change one");
  if (ipv6 && of.network != settings::pod_network::none
      && !host::read_sysctl("net/ipv6/conf/all/forwarding"))
    return refused("the cluster's pods have IPv6 addresses, and this kernel has no IPv6; boot it "
                   "without ipv6.disable=1");
  return {};
}

} // namespace

std::string cni_folder(const settings::node& of) {
  if (!of.cni_folder.empty())
    return of.cni_folder;
  return of.runtime_endpoint.empty() ? of.data_dir + "/cni/net.d" : "/etc/cni/net.d";
}

netd::podnet_options podnet_options_of(const settings::node& of) {
  netd::podnet_options out{.node = of.name,
                           .cluster_cidr = of.net.pod_cidr,
                           .cni_file = cni_folder(of) + "/10-troupe.conflist",
                           .ipam_dir = of.data_dir + "/cni/addresses",
                           .device = of.fabric_interface,
                           .service_cidr = of.net.service_cidr,
                           .second_cluster_cidr = of.net.second_pod_cidr,
                           .second_service_cidr = of.net.second_service_cidr,
                           .accepts = offer_of(of),
                           .pod_mtu = of.pod_mtu,
                           .ipv6_node = family_of(of.address) == ip_family::v6,
                           .data_dir = of.data_dir};
  for (const auto& [address, asn] : of.bgp_peers)
    out.bgp_routers.push_back(address);
  return out;
}

result<void> check_drivers(const settings::node& of) {
  if (of.runtime == settings::runtime_kind::simulated)
    return {};
  CHECK_RETURN(check_network(of));
  if (of.network != settings::pod_network::none)
    CHECK_RETURN(netd::open_carriers(podnet_options_of(of), bgp_options_of(of)));
  result<void> tried;
  if (of.proxy == settings::proxy_mode::iptables || of.proxy == settings::proxy_mode::ipvs)
    std::thread{[&] {
      if (unshare(CLONE_NEWNET) != 0)
        return;
      if (auto opened = netd::open_proxy(proxy_choice_of(of)); !opened)
        tried = opened.error();
    }}.join();
  return tried;
}

result<drivers> make_drivers(const settings::node& of, std::function<netd::surroundings()> around) {
  if (of.runtime == settings::runtime_kind::simulated)
    return drivers{};
  if (!around)
    around = [address = of.address] { return netd::surroundings{.address = address}; };
  netd::upkeep::parts out{podnet_options_of(of), {}, {}, std::move(around), of.manage_firewall};
  CHECK_RETURN(check_network(of));
  drivers made;
  made.announcement = std::make_shared<board<std::optional<std::string>>>(std::string{});
  if (of.network != settings::pod_network::none) {
    OR_RETURN(auto carriers, netd::open_carriers(out.options, bgp_options_of(of)));
    out.pods = std::make_unique<netd::host_gateway>(out.options);
    out.carriers = std::move(carriers.all);
    made.overlay = std::move(carriers.overlay);
  }
  if (of.proxy != settings::proxy_mode::none) {
    OR_RETURN(out.rules, netd::open_proxy(proxy_choice_of(of)));
  } else {
    CHECK_RETURN(netd::remove_all_proxies(of.data_dir));
  }
  if (!out.rules && !out.pods)
    return made;
  auto all = std::make_shared<netd::upkeep>(std::move(out));
  made.proxy = all->as_proxy();
  made.pods = all->as_pod_network();
  made.upkeep = all;
  if (made.pods)
    made.announcement = all->announcement();
  return made;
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
