#include "netd/model/service.hpp"

#include "config/api/cluster_addresses.hpp"
#include "config/api/views/reader.hpp"

#include <algorithm>

namespace troupe::netd {
namespace {

std::vector<std::string> widest_ranges(const std::vector<std::string>& all) {
  std::set<api::ipv4_range> sorted; // each before those that it holds
  for (const auto& text : all)
    if (auto range = api::ipv4_range::parse(text))
      sorted.insert(*range);
  std::vector<std::string> out;
  const api::ipv4_range* last = nullptr;
  for (const auto& range : sorted) {
    if (range.bits == 0)
      return {};
    if (last != nullptr && last->holds(range))
      continue;
    last = &range;
    out.push_back(range.text());
  }
  std::ranges::sort(out);
  return out;
}

} // namespace

bool is_ipv4(const std::string& text) {
  return text.find_first_not_of("0123456789.") == std::string::npos && api::ipv4_range::parse(text);
}

std::vector<std::string> node_addresses(const api::object& node) {
  std::vector<std::string> out;
  if (auto root = views::reader::of(node))
    (*root)["status"]["addresses"].each([&](views::reader one) {
      if (auto address = one["address"].text(); is_ipv4(address))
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
  constexpr std::int64_t three_hours = 10800;
  if (spec["sessionAffinity"].view() == "ClientIP")
    out.sticky_seconds = static_cast<std::uint32_t>(
      spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"].number(three_hours));
  out.external_local = spec["externalTrafficPolicy"].view() == "Local";
  out.internal_local = spec["internalTrafficPolicy"].view() == "Local";
  for (auto& ip : spec["externalIPs"].texts())
    if (is_ipv4(ip))
      out.external_ips.insert(std::move(ip));
  root["status"]["loadBalancer"]["ingress"].each([&](views::reader i) {
    auto ip = i["ip"].text();
    // A proxy wants its own packets to reach it.
    if (i["ipMode"].view() != "Proxy" && is_ipv4(ip) && !out.external_ips.contains(ip))
      out.balancer_ips.insert(std::move(ip));
  });
  out.source_ranges = widest_ranges(spec["loadBalancerSourceRanges"].texts());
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
