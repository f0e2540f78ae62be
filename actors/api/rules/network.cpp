// Services and what stands around them.
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "config/base/ip_range.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace troupe::rules {
namespace {

void check_service_port(const json& port, const json& spec, bool named, const field_path& at,
                        field_errors& out) {
  auto type = text_of(spec, "type");
  auto name = text_of(port, "name");
  if (name.empty() && named)
    out.required(at / "name");
  else
    check_form(port, "name", dns_label, at, out);
  auto number = number_of(port, "port").value_or(0);
  if (number < 1 || number > 65535)
    out.invalid(at / "port", number, "must be between 1 and 65535, inclusive");
  check_port(port, "targetPort", at, out);
  if (number_of(port, "nodePort").value_or(0) != 0
      && (type == "ClusterIP" || type == "ExternalName"))
    out.forbidden(at / "nodePort", "may not be used when `type` is '" + type + "'");
}

void check_service_ports(const json& spec, field_errors& out) {
  const auto& ports = member(spec, "ports");
  auto headless = text_of(spec, "clusterIP") == "None";
  if (ports.empty() && !headless && text_of(spec, "type") != "ExternalName")
    out.required(spec_path / "ports");
  std::set<std::string> names;
  std::set<std::pair<std::string, std::int64_t>> used;
  for (std::size_t i = 0; i < ports.size(); ++i) {
    auto at = (spec_path / "ports")[i];
    check_service_port(ports[i], spec, ports.size() > 1, at, out);
    if (auto name = text_of(ports[i], "name"); !name.empty() && !names.insert(name).second)
      out.duplicate(at / "name", name);
    if (!used.insert({text_of(ports[i], "protocol"), number_of(ports[i], "port").value_or(0)})
           .second)
      out.duplicate(
        at, json{{"port", member(ports[i], "port")}, {"protocol", text_of(ports[i], "protocol")}});
  }
}

/// Whether all are addresses.
bool check_cluster_ip_forms(const json& spec, const json& list, field_errors& out) {
  auto type = text_of(spec, "type");
  bool good = true;
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto at = (spec_path / "clusterIPs")[i];
    if (i == 0 && list[i] == "None") {
      good = false;
      if (type != "ClusterIP")
        out.invalid(at, list[i], "may not be set to 'None' for " + type + " services");
      if (list.size() > 1)
        out.invalid(spec_path / "clusterIPs", list, "'None' must be the first and only value");
    } else if (auto why = ip_address(list[i].get<std::string>()); !why.empty()) {
      good = false;
      out.invalid(at, list[i], why);
    }
  }
  return good;
}

/// What does not depend on the cluster's ranges; pipeline/service_families.hpp has the rest.
void check_cluster_ips(const json& spec, const json& was, field_errors& out) {
  const auto at = spec_path / "clusterIPs";
  const auto address = text_of(spec, "clusterIP");
  const auto& families = member(spec, "ipFamilies");
  auto list = member(spec, "clusterIPs");
  if (!list.empty() && list[0] != json(address))
    out.invalid(at, list, "first value must match `clusterIP`");
  if (text_of(spec, "type") == "ExternalName") {
    if (!address.empty() && address != "None")
      out.forbidden(at, "may not be set for ExternalName services");
    return;
  }
  if (address.empty())
    return;
  if (list.empty())
    list = json::array({address});
  if (list.size() > 2)
    out.invalid(at, list, "may only hold up to 2 values");
  if (!check_cluster_ip_forms(spec, list, out)
      || (list == member(was, "clusterIPs") && families == member(was, "ipFamilies")
          && text_of(spec, "ipFamilyPolicy") == text_of(was, "ipFamilyPolicy")))
    return; // earlier versions stored any ipFamilies
  auto family = [&](std::size_t i) { return name_of(family_of(list[i].get<std::string>())); };
  if (list.size() == 2 && family(0) == family(1))
    out.invalid(at, list, "may specify no more than one IP for each IP family");
  for (std::size_t i = 0; i < list.size() && i < families.size(); ++i)
    if (auto wanted = families[i].get<std::string>(); wanted != family(i))
      out.invalid(at[i], list[i],
                  "expected an " + wanted + " value as indicated by `ipFamilies["
                    + std::to_string(i) + "]`");
}

/// A second one may come and go.
void check_cluster_ips_stay(const json& spec, const json& was, field_errors& out) {
  if (text_of(spec, "type") == "ExternalName" || text_of(was, "type") == "ExternalName")
    return;
  const auto& list = member(spec, "clusterIPs");
  const auto& had = member(was, "clusterIPs");
  if (auto first = text_of(was, "clusterIP"); !first.empty() && first != text_of(spec, "clusterIP"))
    out.invalid((spec_path / "clusterIPs")[0],
                list.empty() ? json::array({text_of(spec, "clusterIP")}) : list,
                "may not change once set");
  if (list.size() == 2 && had.size() == 2 && list[1] != had[1])
    out.invalid((spec_path / "clusterIPs")[1], list, "may not change once set");
}

/// Whether load balancers ask the nodes which of them have endpoints.
bool needs_health_port(const json& spec) {
  return text_of(spec, "type") == "LoadBalancer"
         && text_of(spec, "externalTrafficPolicy") == "Local";
}

std::int64_t health_port_of(const json& spec) {
  return number_of(spec, "healthCheckNodePort").value_or(0);
}

/// What only a load balancer's Service may say; two families at most, none twice.
void check_balanced(const json& spec, const std::string& type, field_errors& out) {
  if (type != "LoadBalancer")
    for (const char* key :
         {"loadBalancerSourceRanges", "loadBalancerClass", "allocateLoadBalancerNodePorts"})
      if (const auto& value = member(spec, key); !value.is_null() && !value.empty())
        out.forbidden(spec_path / key, "may only be used when `type` is 'LoadBalancer'");
  if (auto port = health_port_of(spec); port != 0 && !needs_health_port(spec))
    out.invalid(
      spec_path / "healthCheckNodePort", port,
      "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
  const auto& families = member(spec, "ipFamilies");
  std::set<std::string> seen;
  for (std::size_t i = 0; i < families.size(); ++i)
    if (families[i].is_string() && !seen.insert(families[i].get<std::string>()).second)
      out.duplicate((spec_path / "ipFamilies")[i], families[i]);
}

void check_backend(const json& backend, const field_path& at, field_errors& out) {
  const auto& service = member(backend, "service");
  const auto& resource = member(backend, "resource");
  if (service.is_object() == resource.is_object())
    return out.invalid(at, "",
                       service.is_object() ? "cannot set both resource and service backends"
                                           : "resource or service backend is required");
  if (!service.is_object())
    return;
  check_name(service, "name", dns_label, at / "service", out);
  const auto& port = member(service, "port");
  if (text_of(port, "name").empty() && !number_of(port, "number"))
    out.required(at / "service" / "port", "port name or number is required");
  else if (!text_of(port, "name").empty() && number_of(port, "number").value_or(0) != 0)
    out.invalid(at, "", "cannot set both port name & port number");
  check_port(port, "number", at / "service" / "port", out);
}

/// A path that is compared as it stands has no other spelling.
void check_plain_path(const std::string& path, const field_path& at, field_errors& out) {
  for (const char* part : {"//", "/./", "/../", "%2f", "%2F"})
    if (path.find(part) != std::string::npos)
      out.invalid(at, path, "must not contain '" + std::string{part} + "'");
  for (const char* end : {"/..", "/."})
    if (path.ends_with(end))
      out.invalid(at, path, "cannot end with '" + std::string{end} + "'");
}

void check_peers(const json& rule, const char* side, const field_path& at, field_errors& out) {
  const auto& peers = member(rule, side);
  for (std::size_t i = 0; i < peers.size(); ++i) {
    auto here = (at / side)[i];
    const auto& block = member(peers[i], "ipBlock");
    auto selects = peers[i].contains("podSelector") || peers[i].contains("namespaceSelector");
    if (!block.is_object() && !selects)
      out.required(here, "must specify a peer");
    else if (block.is_object() && selects)
      out.forbidden(here, "may not specify both ipBlock and another peer");
    if (block.is_object()) {
      check_name(block, "cidr", cidr, here / "ipBlock", out);
      const auto& except = member(block, "except");
      for (std::size_t e = 0; e < except.size(); ++e)
        if (auto why = cidr(except[e].get<std::string>()); !why.empty())
          out.invalid((here / "ipBlock" / "except")[e], except[e], why);
    }
    check_label_selector(member(peers[i], "podSelector"), here / "podSelector", out);
    check_label_selector(member(peers[i], "namespaceSelector"), here / "namespaceSelector", out);
  }
  const auto& ports = member(rule, "ports");
  for (std::size_t i = 0; i < ports.size(); ++i) {
    auto here = (at / "ports")[i];
    check_port(ports[i], "port", here, out);
    auto end = number_of(ports[i], "endPort");
    if (!end)
      continue;
    const auto& port = member(ports[i], "port");
    if (port.is_null())
      out.invalid(here / "endPort", *end, "may not be specified when `port` is not specified");
    else if (!port.is_number())
      out.invalid(here / "endPort", *end, "may not be specified when `port` is non-numeric");
    else if (*end < port.get<std::int64_t>())
      out.invalid(here / "endPort", *end, "must be greater than or equal to `port`");
  }
}

} // namespace

void check_service(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  auto type = text_of(spec, "type");
  check_service_ports(spec, out);
  static const json none;
  const auto& was = old ? member(*old, "spec") : none;
  check_cluster_ips(spec, was, out);
  check_labels(member(spec, "selector"), spec_path / "selector", out);
  if (type == "ExternalName") {
    auto name = text_of(spec, "externalName");
    if (name.empty())
      out.required(spec_path / "externalName");
    else if (auto why = dns_subdomain(name.back() == '.' ? name.substr(0, name.size() - 1) : name);
             !why.empty())
      out.invalid(spec_path / "externalName", name, why);
  }
  const auto& external = member(spec, "externalIPs");
  for (std::size_t i = 0; i < external.size(); ++i)
    if (auto why = ip_address(external[i].get<std::string>()); !why.empty())
      out.invalid((spec_path / "externalIPs")[i], external[i], why);
  if (!text_of(spec, "externalTrafficPolicy").empty() && type != "NodePort"
      && type != "LoadBalancer" && external.empty())
    out.invalid(spec_path / "externalTrafficPolicy", spec["externalTrafficPolicy"],
                "may only be set for externally-accessible services");
  const auto& affinity =
    member(member(member(spec, "sessionAffinityConfig"), "clientIP"), "timeoutSeconds");
  if (affinity.is_number_integer() && (affinity < 1 || affinity > 86400))
    out.invalid(spec_path / "sessionAffinityConfig" / "clientIP" / "timeoutSeconds", affinity,
                "must be greater than 0 and less than 86400");
  if (text_of(spec, "sessionAffinity") == "None" && spec.contains("sessionAffinityConfig"))
    out.forbidden(spec_path / "sessionAffinityConfig",
                  "must not be set when session affinity is None");
  const auto& ranges = member(spec, "loadBalancerSourceRanges");
  for (std::size_t i = 0; i < ranges.size(); ++i)
    if (auto why = cidr(ranges[i].get<std::string>()); !why.empty())
      out.invalid((spec_path / "loadBalancerSourceRanges")[i], ranges[i], why);
  check_balanced(spec, type, out);
  if (!old)
    return;
  if (auto cls = text_of(was, "loadBalancerClass"); type == "LoadBalancer"
                                                    && text_of(was, "type") == "LoadBalancer"
                                                    && cls != text_of(spec, "loadBalancerClass"))
    out.invalid(spec_path / "loadBalancerClass", member(spec, "loadBalancerClass"),
                "may not change once set");
  if (needs_health_port(spec) && needs_health_port(was)
      && health_port_of(spec) != health_port_of(was))
    out.forbidden(spec_path / "healthCheckNodePort", "field is immutable");
  check_cluster_ips_stay(spec, was, out);
}

void check_endpoint_slice(const json& tree, const json* old, field_errors& out) {
  auto type = text_of(tree, "addressType");
  if (type.empty())
    out.required(field_path{"addressType"});
  constexpr std::array<std::string_view, 3> types{"FQDN", "IPv4", "IPv6"};
  check_one_of(tree, "addressType", types, field_path{}, out);
  const auto& endpoints = member(tree, "endpoints");
  if (endpoints.size() > 1000)
    out.too_many(field_path{"endpoints"}, endpoints.size(), 1000);
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    auto at = field_path{"endpoints"}[i] / "addresses";
    const auto& addresses = member(endpoints[i], "addresses");
    if (addresses.empty())
      out.required(at, "must contain at least 1 address");
    for (std::size_t a = 0; a < addresses.size() && type != "FQDN"; ++a) {
      const auto address = addresses[a].get<std::string>();
      if (auto why = ip_address(address); !why.empty())
        out.invalid(at[a], address, why);
      else if (type.starts_with("IPv") && type != name_of(family_of(address))
               && (!old || member(*old, "endpoints") != endpoints)) // earlier versions took it
        out.invalid(at, address, "must be an " + type + " address");
    }
  }
  std::set<std::string> names;
  const auto& ports = member(tree, "ports");
  for (std::size_t i = 0; i < ports.size(); ++i)
    if (!names.insert(text_of(ports[i], "name")).second)
      out.duplicate(field_path{"ports"}[i] / "name", text_of(ports[i], "name"));
  if (old)
    check_same(tree, *old, "addressType", field_path{}, out);
}

void check_ingress(const json& tree, const json*, field_errors& out) {
  const auto& spec = member(tree, "spec");
  const auto& rules = member(spec, "rules");
  if (rules.empty() && !spec.contains("defaultBackend"))
    out.invalid(spec_path, rules, "either `defaultBackend` or `rules` must be specified");
  if (spec.contains("defaultBackend"))
    check_backend(spec["defaultBackend"], spec_path / "defaultBackend", out);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    auto at = (spec_path / "rules")[i];
    auto host = text_of(rules[i], "host");
    if (!host.empty() && ip_address(host).empty())
      out.invalid(at / "host", host, "must be a DNS name, not an IP address");
    auto plain = host.substr(0, 2) == "*." ? host.substr(2) : host;
    if (!plain.empty())
      if (auto why = dns_subdomain(plain); !why.empty())
        out.invalid(at / "host", host, why);
    if (!rules[i].contains("http"))
      continue;
    const auto& paths = member(rules[i]["http"], "paths");
    if (paths.empty())
      out.required(at / "http" / "paths");
    for (std::size_t p = 0; p < paths.size(); ++p) {
      auto here = (at / "http" / "paths")[p];
      auto type = text_of(paths[p], "pathType");
      auto path = text_of(paths[p], "path");
      if (type.empty())
        out.required(here / "pathType", "pathType must be specified");
      if ((type == "Exact" || type == "Prefix" || !path.empty())
          && (path.empty() || path[0] != '/'))
        out.invalid(here / "path", path, "must be an absolute path");
      else if (type == "Exact" || type == "Prefix")
        check_plain_path(path, here / "path", out);
      constexpr std::array<std::string_view, 3> types{"Exact", "ImplementationSpecific", "Prefix"};
      check_one_of(paths[p], "pathType", types, here, out);
      check_backend(member(paths[p], "backend"), here / "backend", out);
    }
  }
}

void check_network_policy(const json& tree, const json*, field_errors& out) {
  const auto& spec = member(tree, "spec");
  check_label_selector(member(spec, "podSelector"), spec_path / "podSelector", out);
  for (auto [rules, side] : {std::pair{"ingress", "from"}, std::pair{"egress", "to"}}) {
    const auto& list = member(spec, rules);
    for (std::size_t i = 0; i < list.size(); ++i)
      check_peers(list[i], side, (spec_path / rules)[i], out);
  }
}

} // namespace troupe::rules
