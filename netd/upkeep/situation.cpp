#include "netd/upkeep/situation.hpp"

#include <algorithm>

namespace troupe::netd {
namespace {

std::string first_of_family(const std::vector<std::string>& some, ip_family of) {
  const auto found = std::ranges::find(some, of, [](const auto& one) { return family_of(one); });
  return found == some.end() ? "" : *found;
}

/// Of that family, but not `own` and no loopback.
std::vector<std::string> others_among(const std::vector<std::string>& addresses, ip_family of,
                                      const std::string& own) {
  std::vector<ip_range> out;
  for (const auto& address : addresses)
    if (auto one = ip_range::parse(address); one && one->family == of && address != own
                                             && !address.starts_with("127.") && address != "::1")
      out.push_back(*one);
  return merged(std::move(out));
}

void add_carriers(firewall::situation& to, const podnet_options& o, fitting& cluster,
                  const offer& offered, bool primary) {
  if (offered.vxlan_port != 0 && primary)
    to.carriers.push_back({"VXLAN", "udp", offered.vxlan_port, cluster.sends_by(pod_mode::vxlan)});
  if (offered.udp_port != 0)
    to.carriers.push_back(
      {"the UDP overlay", "udp", offered.udp_port, cluster.sends_by(pod_mode::udp)});
  if (offered.bgp_port != 0)
    to.carriers.push_back({"BGP", "tcp", offered.bgp_port, true,
                           others_among(o.bgp_routers, family_of(to.address), to.address)});
}

} // namespace

std::vector<firewall::situation> situations_of(const podnet_options& o, fitting& cluster,
                                               const surroundings& around, const offer& offered) {
  const auto here = cluster.now();
  const auto& self = here.plan.self;
  const auto others = plan_pod_network(o, cluster.nodes()).routes;
  auto addresses = around.masters;
  std::vector<std::string> other_subnets;
  for (const auto& [name, n] : cluster.nodes()) {
    std::ranges::copy(addresses_of(n), std::back_inserter(addresses));
    if (!others.empty() && n.pod_cidr == others.front().destination)
      other_subnets = subnets_of(o, n);
  }
  const auto first = family_of(around.address);
  std::vector<firewall::situation> out;
  for (const auto family : {first, first == ip_family::v4 ? ip_family::v6 : ip_family::v4}) {
    const auto pods = first_of_family(pod_ranges(o), family);
    if (family != first && pods.empty())
      continue;
    const auto subnet = self ? first_of_family(subnets_of(o, *self), family) : "";
    const auto own = family == first ? around.address : self ? address_of(*self, family) : "";
    auto& s = out.emplace_back(firewall::situation{
      .pods = pods,
      .bridge = o.bridge,
      .pod = address_in(subnet.empty() ? pods : subnet, 2),
      .other_pod = address_in(first_of_family(other_subnets, family), 2),
      .address = own.empty() ? address_in(subnet.empty() ? pods : subnet, 1) : own,
      .uplink = here.uplink,
      .segment = family == first ? here.segment : "",
      .members = own.empty() ? std::vector<std::string>{} : others_among(addresses, family, own),
      .dns_port = around.dns_port,
      .ports = around.ports,
      .member_ports = around.member_ports,
      .all_members = o.cluster_cidr.empty() || self,
      .ipvs = around.ipvs});
    add_carriers(s, o, cluster, offered, family == first);
  }
  return out;
}

} // namespace troupe::netd
