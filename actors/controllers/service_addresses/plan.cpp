#include "actors/controllers/service_addresses/plan.hpp"

#include "actors/controllers/json.hpp"
#include "config/api/peek.hpp"
#include "config/base/ip_range.hpp"

#include <nlohmann/json.hpp>

namespace troupe::service_addresses {
namespace {

using nlohmann::json;

constexpr const char* range_name = "kubernetes";

std::string address_body(const observed& o) {
  return json{{"apiVersion", "networking.k8s.io/v1"},
              {"kind", "IPAddress"},
              {"metadata",
               {{"name", o.ip},
                {"labels",
                 {{"ipaddress.kubernetes.io/ip-family", std::string{name_of(family_of(o.ip))}},
                  {managed_by, manager}}}}},
              {"spec",
               {{"parentRef",
                 {{"group", ""},
                  {"resource", "services"},
                  {"namespace", o.service->ns},
                  {"name", o.service->name}}}}}}
    .dump();
}

} // namespace

control::actions plan(const observed& o) {
  if (o.object) {
    auto label = o.object->labels.find(managed_by);
    if (o.object->deleted || label == o.object->labels.end() || label->second != manager)
      return {}; // somebody else's
    if (o.service && o.parent == o.service->ns + "/" + o.service->name)
      return {};
    return {control::remove{.at = control::at(addresses, *o.object)}}; // made anew behind it
  }
  if (!o.service || o.service->deleted)
    return {};
  return {control::create{.of = addresses, .ns = {}, .name = o.ip, .body = address_body(o)}};
}

control::actions plan_range(const range_observed& o) {
  if (!o.object)
    return {control::create{.of = ranges,
                            .ns = {},
                            .name = range_name,
                            .body = json{{"apiVersion", "networking.k8s.io/v1"},
                                         {"kind", "ServiceCIDR"},
                                         {"metadata", {{"name", range_name}}},
                                         {"spec", {{"cidrs", o.cidrs}}}}
                                      .dump()}};
  if (!o.object->deleted && !o.listed.empty() && o.listed[0] == o.cidrs[0] && o.listed != o.cidrs)
    return {control::patch{.at = control::at(ranges, *o.object), // a second has come or gone
                           .body = json{{"spec", {{"cidrs", o.cidrs}}}}.dump()}};
  if (o.ready || o.object->deleted)
    return {};
  json ready{{"type", "Ready"},
             {"status", "True"},
             {"reason", ""},
             {"message", "Kubernetes Service CIDR is ready"},
             {"lastTransitionTime", api::format_time(control::to_seconds(o.now))}};
  return {control::patch{.at = control::at(ranges, *o.object),
                         .body = json{{"status", {{"conditions", json::array({ready})}}}}.dump(),
                         .subresource = "status"}};
}

std::vector<std::string> addresses_of(const api::object& service) {
  auto all = json::parse(api::peek_raw(*service.body, {"spec", "clusterIPs"}).value_or("[]"),
                         nullptr, false);
  std::vector<std::string> out;
  for (const auto& ip : all)
    if (auto one = ip_range::parse_address(ip.is_string() ? ip.get<std::string>() : ""))
      out.push_back(one->text());
  return out;
}

} // namespace troupe::service_addresses
