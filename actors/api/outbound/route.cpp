#include "actors/api/outbound/route.hpp"

#include "actors/api/pipeline/context.hpp"
#include "actors/api/pipeline/proxied.hpp"
#include "actors/api/rules/webhooks.hpp"
#include "config/api/peek.hpp"

#include <algorithm>

namespace troupe::outbound {
namespace {

using nlohmann::json;
using rules::member;
using rules::text_of;

json part_of(const store::record& record, api::path where) {
  return pipeline::read_tree(api::peek_raw(record.value, where).value_or("null"));
}

std::uint16_t port_in(const json& tree, const char* key, std::uint16_t usual) {
  return static_cast<std::uint16_t>(rules::number_of(tree, key).value_or(usual));
}

/// A pod is reached through its node. False: that has no address.
bool find_kubelet(route& to, const json& endpoint, const store::view& view) {
  if (member(member(endpoint, "targetRef"), "kind") != "Pod" || !endpoint.contains("nodeName"))
    return true;
  auto node = view.get(pipeline::key_of({"", "nodes", "", text_of(endpoint, "nodeName")}));
  if (!node)
    return false;
  for (const auto& one : part_of(*node, {"status", "addresses"}))
    if (member(one, "type") == "InternalIP" && to.kubelet.empty())
      to.kubelet = text_of(one, "address");
  to.kubelet_port =
    port_in(part_of(*node, {"status", "daemonEndpoints", "kubeletEndpoint"}), "Port", 10250);
  return !to.kubelet.empty();
}

void add_ready(std::vector<route>& to, const route& common, const store::record& slice,
               const std::string& port_name, const store::view& view) {
  const auto ports = part_of(slice, {"ports"});
  auto port = std::find_if(ports.begin(), ports.end(),
                           [&](const json& p) { return text_of(p, "name") == port_name; });
  if (port == ports.end())
    return;
  for (const auto& endpoint : part_of(slice, {"endpoints"})) {
    const auto& addresses = member(endpoint, "addresses");
    if (addresses.empty() || member(member(endpoint, "conditions"), "ready") == false)
      continue;
    auto one = common;
    one.host = addresses[0].get<std::string>();
    one.port = port_in(*port, "port", common.port);
    if (pipeline::may_be_reached(one.host) && find_kubelet(one, endpoint, view))
      to.push_back(std::move(one));
  }
}

result<std::vector<route>> behind_service(const json& named, route common,
                                          const store::view& view) {
  auto ns = text_of(named, "namespace");
  auto name = text_of(named, "name");
  auto it = "service \"" + name + "\"";
  common.port = port_in(named, "port", 443);
  common.server_name = name + "." + ns + ".svc";
  common.authority = common.server_name + ":" + std::to_string(common.port);
  common.path = text_of(named, "path").empty() ? "/" : text_of(named, "path");
  auto service = view.get(pipeline::key_of({"", "services", ns, name}));
  if (!service)
    return failure{.reason = reason::not_found, .message = it + " not found in namespace " + ns};
  const auto spec = part_of(*service, {"spec"});
  if (member(spec, "type") == "ExternalName") {
    common.host = text_of(spec, "externalName");
    return std::vector{std::move(common)};
  }
  const auto& ports = member(spec, "ports");
  auto port = std::find_if(ports.begin(), ports.end(), [&](const json& p) {
    return member(p, "port") == common.port && member(p, "protocol") == "TCP";
  });
  if (port == ports.end())
    return failure{.reason = reason::invalid,
                   .message = it + " has no TCP port " + std::to_string(common.port)};
  std::vector<route> out;
  view.scan({.prefix = pipeline::prefix_of("discovery.k8s.io", "endpointslices", ns),
             .from = {},
             .limit = 0},
            [&](const store::record_ptr& slice) {
              if (api::peek_text(slice->value, {"metadata", "labels", "kubernetes.io/service-name"})
                  == name)
                add_ready(out, common, *slice, text_of(*port, "name"), view);
              return true;
            });
  if (out.empty())
    return failure{.reason = reason::unavailable,
                   .message = "no endpoints available for " + it + " in namespace " + ns};
  return out;
}

} // namespace

result<std::vector<route>> locate(const json& server, const store::view& view) {
  rules::field_errors errors; // what an older version stored was not checked
  rules::check_client_config(server, rules::field_path{"clientConfig"}, errors);
  if (!errors.empty())
    return failure{.reason = reason::invalid,
                   .message = errors.causes()[0].field + ": " + errors.causes()[0].message};
  route out;
  out.ca_bundle = text_of(server, "caBundle");
  out.unverified = member(server, "insecureSkipTLSVerify") == true;
  if (server.contains("service"))
    return behind_service(server["service"], std::move(out), view);
  OR_RETURN(auto url, rules::parse_https_url(text_of(server, "url")));
  out.host = out.server_name = url.host;
  out.port = url.port;
  out.authority = url.host.find(':') == std::string::npos ? url.host : "[" + url.host + "]";
  if (url.port != 443)
    out.authority += ":" + std::to_string(url.port);
  out.path = url.path.empty() ? "/" : url.path;
  // envtest writes "//validate", which Go's servers answer with a redirect
  auto doubled = std::ranges::unique(out.path, [](char a, char b) { return a == '/' && b == '/'; });
  out.path.erase(doubled.begin(), doubled.end());
  return std::vector{std::move(out)};
}

} // namespace troupe::outbound
