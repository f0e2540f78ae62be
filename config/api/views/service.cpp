#include "config/api/views/service.hpp"

#include "config/api/views/reader.hpp"

namespace troupe::views {
namespace {

/// The cluster IPs go first: earlier versions stored any ipFamilies beside an IPv4 address.
std::vector<ip_family> ip_families_in(reader spec) {
  std::vector<ip_family> out;
  auto add = [&](ip_family one) {
    if (out.empty() || (out.size() == 1 && out.front() != one))
      out.push_back(one);
  };
  auto addresses = spec["clusterIPs"].texts();
  addresses.insert(addresses.begin(), spec["clusterIP"].text());
  for (const auto& address : addresses)
    if (!address.empty() && address != "None")
      add(family_of(address));
  if (out.empty())
    for (const auto& name : spec["ipFamilies"].texts())
      add(name == name_of(ip_family::v6) ? ip_family::v6 : ip_family::v4);
  if (out.empty())
    add(ip_family::v4);
  return out;
}

} // namespace

result<service> service::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  service out{.meta = o.meta,
              .type = spec["type"].text("ClusterIP"),
              .cluster_ip = spec["clusterIP"].text(),
              .selector = spec["selector"].strings(),
              .ports = {},
              .publish_not_ready = spec["publishNotReadyAddresses"].flag(),
              .distribution = spec["trafficDistribution"].text()};
  out.families = ip_families_in(spec);
  spec["ports"].each([&](reader p) {
    auto target = p["targetPort"];
    service_port port{.name = p["name"].text(),
                      .protocol = p["protocol"].text("TCP"),
                      .port = p["port"].number(),
                      .target = 0,
                      .target_name = {},
                      .app_protocol = p["appProtocol"].text(),
                      .node_port = p["nodePort"].number()};
    if (target.is_text())
      port.target_name = target.text();
    else
      port.target = target.number(port.port);
    out.ports.push_back(std::move(port));
  });
  return out;
}

} // namespace troupe::views
