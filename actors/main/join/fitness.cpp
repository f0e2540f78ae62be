#include "actors/main/join/fitness.hpp"

#include "config/api/cluster_addresses.hpp"
#include "config/base/dns_names.hpp"
#include "config/base/ip_range.hpp"
#include "config/base/printable.hpp"

#include <algorithm>
#include <array>

namespace troupe::join {
namespace {

using range_list = std::array<const char*, 5>;

// The defaults, then the spare ones. A restored snapshot is matched against these: never drop one.
constexpr range_list pod_ranges{"10.244.0.0/16", "10.42.0.0/16", "172.28.0.0/16", "172.22.0.0/16",
                                "198.18.0.0/16"};
constexpr range_list service_ranges{"10.96.0.0/12", "10.43.0.0/16", "172.29.0.0/16",
                                    "172.23.0.0/16", "198.19.0.0/16"};
constexpr auto ipv6_pod_range = "fd00:10:244::/56";
constexpr auto ipv6_service_range = "fd00:10:96::/112";
constexpr auto guest_address = "10.0.2.15";

failure unfit(std::string why) { return {.reason = reason::invalid, .message = std::move(why)}; }

bool is_of_lan(const host::surroundings::address& a, ip_family family) {
  return ip_range::parse(a.is) && family_of(a.is) == family && !is_loopback(a.is)
         && !a.is.starts_with("169.254.") && !a.is.starts_with("fe80:");
}

/// The bridges of containers and virtual machines lead to no other machine.
bool leads_out(const host::surroundings::address& a, ip_family family) {
  constexpr std::array inner{"lo", "docker", "br-", "podman", "virbr", "lxcbr", "lxdbr", "cni"};
  return is_of_lan(a, family) && a.is != guest_address
         && std::ranges::none_of(inner, [&](const char* n) { return a.interface.starts_with(n); });
}

bool lies_in(const std::string& range, const std::string& part) {
  const auto outer = ip_range::parse(range);
  const auto inner = ip_range::parse(part);
  return outer && inner && outer->holds(*inner);
}

/// One without any collision, or else one without a certain one.
std::string free_range(const range_list& all, const std::string& other,
                       const host::surroundings& here) {
  for (const bool strict : {true, false})
    for (const std::string one : all) {
      const auto found = host::collisions(one, here);
      if ((found.empty() || (!strict && found.front().possible)) && !lies_in(one, other)
          && !lies_in(other, one))
        return one;
    }
  return all.front();
}

std::string dns_address_in(const std::string& services) {
  return ip_range::parse(services).value_or(ip_range{}).address(10);
}

} // namespace

result<void> check_host_name(const std::string& host) {
  const auto first = host.substr(0, host.find('.'));
  const bool is_everybodys = first == "localhost" || first == "localhost4" || first == "localhost6";
  if (is_member_name(host) && !is_everybodys)
    return {};
  return unfit(
    "the host name \"" + printable_line(host) + "\" cannot name this machine: "
    + (is_everybodys ? "every machine has it" : "a name has " + std::string{member_name_rule})
    + "; change it with `hostnamectl set-hostname NAME`, or add --set name=NAME");
}

bool is_loopback(const std::string& address) {
  return address.starts_with("127.") || address == "::1";
}

bool has_address(const host::surroundings& here, const std::string& address) {
  return is_loopback(address)
         || std::ranges::count(here.addresses, address, &host::surroundings::address::is) > 0;
}

result<std::string> choose_address(const host::surroundings& here, const std::string& routed,
                                   const std::string& interface, ip_family family) {
  if (interface.empty() && !routed.empty() && routed != guest_address)
    return routed;
  std::vector<std::string> all;
  std::string listed;
  for (const auto& a : here.addresses)
    if (interface.empty() ? leads_out(a, family)
                          : a.interface == interface && (is_of_lan(a, family) || a.is == routed)) {
      all.push_back(a.is);
      listed += (listed.empty() ? "" : ", ") + a.is + " on " + a.interface;
    }
  if (std::ranges::count(all, routed) > 0)
    return routed;
  if (all.size() == 1 || (!all.empty() && !(interface.empty() && routed.empty())))
    return all.front();
  if (!interface.empty())
    return unfit("iface is " + printable_line(interface)
                 + ", but no such interface is up and has an " + std::string{name_of(family)}
                 + " address; `ip -br address` lists them");
  if (all.empty() && family == ip_family::v4 && has_address(here, guest_address))
    return std::string{guest_address};
  return unfit("find this machine's " + std::string{family == ip_family::v6 ? "IPv6 " : ""}
               + "address: it has no default route, and "
               + (all.empty() ? "no address" : "several addresses (" + listed + ")")
               + "; give it with --set advertiseAddress=ADDRESS (of a node: nodeIP)");
}

result<void> check_ranges(const settings::networks& net, const host::surroundings& here,
                          const std::string& fix) {
  std::string wrong;
  for (const auto& [key, range] :
       {std::pair{"clusterCIDR", net.pod_cidr},
        std::pair{"serviceClusterIPRange", net.service_cidr},
        std::pair{"secondaryClusterCIDR", net.second_pod_cidr},
        std::pair{"secondaryServiceClusterIPRange", net.second_service_cidr}})
    if (const auto found = host::collisions(range, here); !found.empty() && !found.front().possible)
      wrong += (wrong.empty() ? "" : ", and ") + (key + (" " + range)) + " collides with "
               + found.front().with;
  if (wrong.empty())
    return {};
  return unfit(wrong + ": this machine would be cut off from that; " + fix);
}

ip_family founding_family(const settings::networks& net, const host::surroundings& here) {
  auto has = [&](ip_family family) {
    return std::ranges::any_of(here.addresses, [&](const auto& a) { return leads_out(a, family); });
  };
  const bool only_v6 =
    has(ip_family::v6) && !has(ip_family::v4) && !has_address(here, guest_address);
  return only_v6 ? ip_family::v6 : family_of(net.service_cidr);
}

settings::networks ranges_for(settings::networks net, const std::string& address) {
  if (family_of(address) == ip_family::v6 && net.pod_cidr == pod_ranges.front()
      && net.service_cidr == service_ranges.front() && net.second_pod_cidr.empty()) {
    net.pod_cidr = ipv6_pod_range;
    net.service_cidr = ipv6_service_range;
    net.dns_address = dns_address_in(net.service_cidr);
  }
  return net;
}

settings::networks avoid_collisions(settings::networks net, const host::surroundings& here) {
  if (net.pod_cidr == pod_ranges.front())
    net.pod_cidr = free_range(pod_ranges, net.service_cidr, here);
  if (net.service_cidr == service_ranges.front())
    net.service_cidr = free_range(service_ranges, net.pod_cidr, here);
  if (!lies_in(net.service_cidr, net.dns_address) && ip_range::parse(net.service_cidr))
    net.dns_address = dns_address_in(net.service_cidr);
  return net;
}

std::map<std::string, std::string> ranges_holding(const std::string& service,
                                                  const std::string& pods) {
  std::map<std::string, std::string> out;
  for (const auto* one : pod_ranges)
    if (lies_in(one, pods))
      out["clusterCIDR"] = one;
  for (const auto* one : service_ranges)
    if (api::cluster_addresses{.services = one}.api() == service) {
      out["serviceClusterIPRange"] = one;
      out["clusterDNS"] = dns_address_in(one);
    }
  if (api::cluster_addresses{.services = ipv6_service_range}.api() == service)
    out = {{"clusterCIDR", ipv6_pod_range},
           {"serviceClusterIPRange", ipv6_service_range},
           {"clusterDNS", dns_address_in(ipv6_service_range)}};
  return out;
}

} // namespace troupe::join
