#include "actors/api/pipeline/proxied.hpp"

#include "actors/api/pipeline/configured.hpp"
#include "actors/api/rules/checks.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <charconv>
#include <vector>

namespace troupe::pipeline {
namespace {

using rules::member;
using rules::text_of;

struct location {
  std::string node;
  std::string address;
  std::int64_t port = 0; // 0: the kubelet itself
};

std::optional<std::int64_t> number_in(const std::string& text) {
  std::int64_t out = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (error != std::errc{} || end != text.data() + text.size())
    return std::nullopt;
  return out;
}

result<std::int64_t> port_of(const context& c, const proxied_name& asked, std::int64_t usual) {
  if (asked.port.empty())
    return usual != 0 ? usual : asked.scheme == "https" ? 443 : 80;
  auto out = number_in(asked.port);
  if (!out || *out < 1 || *out > 65535)
    return bad_request("invalid port in the request for " + std::string{c.of.singular} + " \""
                       + c.request.name + "\"");
  return *out;
}

failure unavailable(std::string why) {
  return {.reason = reason::unavailable, .message = std::move(why)};
}

result<json> read_object(const context& c, std::string_view plural, const std::string& ns,
                         const std::string& name) {
  auto record =
    c.view.get(key_of({.group = "", .plural = std::string{plural}, .ns = ns, .name = name}));
  if (!record)
    return failure{.reason = reason::not_found,
                   .message = std::string{plural} + " \"" + name + "\" not found"};
  return read_tree(record->value);
}

/// The first port that the pod names is the usual one.
result<location> pod_at(const context& c, const proxied_name& asked) {
  OR_RETURN(auto pod, read_object(c, "pods", c.request.ns, asked.name));
  std::int64_t usual = 0;
  for (const auto& container : member(member(pod, "spec"), "containers"))
    for (const auto& port : member(container, "ports"))
      if (usual == 0)
        usual = port.value("containerPort", 0);
  OR_RETURN(auto port, port_of(c, asked, usual));
  location out{.node = text_of(member(pod, "spec"), "nodeName"),
               .address = text_of(member(pod, "status"), "podIP"),
               .port = port};
  return out;
}

/// A port's number is as good as its name.
result<std::string> service_port(const json& service, const proxied_name& asked) {
  auto number = number_in(asked.port);
  if (!number)
    return asked.port;
  for (const auto& p : member(member(service, "spec"), "ports"))
    if (p.value("port", 0) == *number)
      return text_of(p, "name");
  return unavailable("no service port " + asked.port + " found for service \"" + asked.name + "\"");
}

/// Any pod that is ready behind the service; what is no pod is not spoken to for others.
result<location> service_at(const context& c, const proxied_name& asked) {
  OR_RETURN(auto service, read_object(c, "services", c.request.ns, asked.name));
  OR_RETURN(auto wanted, service_port(service, asked));
  std::vector<location> found;
  if (auto endpoints = read_object(c, "endpoints", c.request.ns, asked.name))
    for (const auto& set : member(*endpoints, "subsets"))
      for (const auto& port : member(set, "ports"))
        for (const auto& at : member(set, "addresses"))
          if (text_of(port, "name") == wanted && text_of(member(at, "targetRef"), "kind") == "Pod"
              && !text_of(at, "nodeName").empty())
            found.push_back({text_of(at, "nodeName"), text_of(at, "ip"), port.value("port", 0)});
  if (found.empty())
    return unavailable("no endpoints available for service \"" + c.request.name + "\"");
  return found[c.env.random.below(found.size())];
}

/// Without a port, or with the kubelet's own, it is the kubelet.
result<location> node_at(const context& c, const proxied_name& asked) {
  OR_RETURN(auto node, read_object(c, "nodes", {}, asked.name));
  const auto& status = member(node, "status");
  const auto& kubelet = member(member(status, "daemonEndpoints"), "kubeletEndpoint");
  location out{.node = asked.name, .address = {}, .port = 0};
  auto own = kubelet.is_object() ? kubelet.value("Port", 10250) : 10250;
  if (asked.port.empty() || asked.port == std::to_string(own))
    return out;
  OR_RETURN(out.port, port_of(c, asked, 0));
  for (const auto& a : member(status, "addresses"))
    if (text_of(a, "type") == "InternalIP" && out.address.empty())
      out.address = text_of(a, "address");
  return out;
}

} // namespace

bool may_be_reached(const std::string& address) {
  in_addr four{};
  if (inet_pton(AF_INET, address.c_str(), &four) == 1) {
    auto bits = ntohl(four.s_addr);
    return bits >> 24 != 127 && bits >> 16 != 0xa9fe && bits >> 8 != 0xe00000 && bits != 0;
  }
  in6_addr six{};
  return inet_pton(AF_INET6, address.c_str(), &six) == 1 && !IN6_IS_ADDR_LOOPBACK(&six)
         && !IN6_IS_ADDR_LINKLOCAL(&six) && !IN6_IS_ADDR_MC_LINKLOCAL(&six)
         && !IN6_IS_ADDR_MC_NODELOCAL(&six) && !IN6_IS_ADDR_UNSPECIFIED(&six)
         && !IN6_IS_ADDR_V4MAPPED(&six);
}

std::optional<proxied_name> parse_proxied_name(std::string_view text) {
  std::vector<std::string> parts(1);
  for (char c : text)
    if (c == ':')
      parts.emplace_back();
    else
      parts.back() += c;
  if (parts.size() > 3)
    return std::nullopt;
  proxied_name out;
  if (parts.size() == 3) {
    if (parts[0] != "" && parts[0] != "http" && parts[0] != "https")
      return std::nullopt;
    if (!parts[0].empty())
      out.scheme = parts[0];
    parts.erase(parts.begin());
  }
  out.name = parts[0];
  if (parts.size() == 2)
    out.port = parts[1];
  return out.name.empty() ? std::nullopt : std::optional{out};
}

result<step> locate_proxied(context& c) {
  auto asked = parse_proxied_name(c.request.name);
  if (!asked)
    return bad_request("invalid " + std::string{c.of.singular} + " request \"" + c.request.name
                       + "\"");
  CHECK_RETURN(admit_connect(c));
  auto at = c.of.plural == "pods"       ? pod_at(c, *asked)
            : c.of.plural == "services" ? service_at(c, *asked)
                                        : node_at(c, *asked);
  if (!at)
    return at.error();
  if (at->port != 0 && (at->node.empty() || !may_be_reached(at->address)))
    return bad_request("address not allowed"); // or there is none yet
  json out{{"node", at->node}};
  if (at->port != 0)
    out["to"] = asked->scheme + "/" + at->address + "/" + std::to_string(at->port);
  api::response answer;
  answer.body = share(out.dump());
  return step{finished{std::move(answer), true}};
}

} // namespace troupe::pipeline
