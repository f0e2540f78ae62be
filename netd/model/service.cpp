#include "netd/model/service.hpp"

#include "config/api/cluster_addresses.hpp"
#include "config/api/views/reader.hpp"

#include <algorithm>
#include <cctype>

namespace troupe::netd {
namespace {

/// Of one family. Empty: they hold everybody.
std::vector<std::string> widest_ranges(const std::set<ip_range>& all, ip_family family) {
  std::vector<std::string> out;
  const ip_range* last = nullptr;
  for (const auto& range : all) { // each before those that it holds
    if (range.family != family || (last != nullptr && last->holds(range)))
      continue;
    if (range.bits == 0)
      return {};
    last = &range;
    out.push_back(range.text());
  }
  if (out.empty()) // whoever limits one family does not mean to open the other
    out.push_back(ip_range{.family = family, .bits = width_of(family)}.text());
  return out;
}

std::vector<std::string> source_ranges_of(const std::vector<std::string>& given,
                                          const std::set<ip_family>& families) {
  std::set<ip_range> all;
  for (auto text : given) {
    std::erase_if(text, [](unsigned char c) { return std::isspace(c) != 0; });
    if (auto range = ip_range::parse(text); range && families.contains(range->family))
      all.insert(*range);
  }
  std::vector<std::string> out;
  for (const auto family : all.empty() ? std::set<ip_family>{} : families)
    std::ranges::move(widest_ranges(all, family), std::back_inserter(out));
  std::ranges::sort(out);
  return out;
}

} // namespace

std::string canonical_address(const std::string& text) {
  const auto parsed = ip_range::parse_address(text);
  if (!parsed)
    return {};
  return parsed->family == ip_family::v4 ? text : parsed->text(); // IPv4 has one spelling
}

std::vector<std::string> node_addresses(const api::object& node) {
  std::vector<std::string> out;
  if (auto root = views::reader::of(node))
    (*root)["status"]["addresses"].each([&](views::reader one) {
      if (auto address = canonical_address(one["address"].text()); !address.empty())
        out.push_back(std::move(address));
    });
  return out;
}

result<served_service> served_service::from(const api::object& o) {
  OR_RETURN(auto common, views::service::from(o));
  OR_RETURN(auto root, views::reader::of(o));
  auto spec = root["spec"];
  served_service out;
  static_cast<views::service&>(out) = std::move(common);
  out.cluster_ip = canonical_address(out.cluster_ip);
  std::set<ip_family> families{family_of(out.cluster_ip)};
  for (const auto& text : spec["clusterIPs"].texts())
    if (auto ip = canonical_address(text); !ip.empty() && families.insert(family_of(ip)).second)
      out.second_cluster_ip = std::move(ip);
  auto is_its = [&](const std::string& ip) {
    return !ip.empty() && families.contains(family_of(ip));
  };
  constexpr std::int64_t three_hours = 10800;
  if (spec["sessionAffinity"].view() == "ClientIP")
    out.sticky_seconds = static_cast<std::uint32_t>(
      spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"].number(three_hours));
  out.external_local = spec["externalTrafficPolicy"].view() == "Local";
  out.internal_local = spec["internalTrafficPolicy"].view() == "Local";
  for (const auto& text : spec["externalIPs"].texts())
    if (auto ip = canonical_address(text); is_its(ip))
      out.external_ips.insert(std::move(ip));
  root["status"]["loadBalancer"]["ingress"].each([&](views::reader i) {
    auto ip = canonical_address(i["ip"].text());
    // A proxy wants its own packets to reach it.
    if (i["ipMode"].view() != "Proxy" && is_its(ip) && !out.external_ips.contains(ip))
      out.balancer_ips.insert(std::move(ip));
  });
  out.source_ranges = source_ranges_of(spec["loadBalancerSourceRanges"].texts(), families);
  if (o.meta.ns == api::trusted_namespace)
    out.chosen_by = chooser::administrator;
  root["status"]["conditions"].each([&](views::reader c) {
    if (c["type"].view() == api::addresses_trusted)
      out.chosen_by = c["status"].view() == "True" ? chooser::administrator : chooser::tenant;
  });
  out.health_port = spec["healthCheckNodePort"].number();
  return out;
}

} // namespace troupe::netd
