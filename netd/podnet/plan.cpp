#include "netd/podnet/plan.hpp"

#include "config/api/peek.hpp"
#include "config/api/views/node.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <arpa/inet.h>
#include <charconv>
#include <set>

namespace troupe::netd {
namespace {

struct subnet {
  std::uint32_t base = 0;
  int bits = 0;
  std::uint32_t mask() const { return bits == 0 ? 0 : ~std::uint32_t{0} << (32 - bits); }
};

std::optional<std::uint32_t> parse_address(const std::string& text) {
  in_addr parsed{};
  if (inet_pton(AF_INET, text.c_str(), &parsed) != 1)
    return std::nullopt;
  return ntohl(parsed.s_addr);
}

/// Nothing unless it is "ADDRESS/BITS" without host bits.
std::optional<subnet> parse_subnet(const std::string& text) {
  auto slash = text.find('/');
  if (slash == std::string::npos)
    return std::nullopt;
  auto base = parse_address(text.substr(0, slash));
  int bits = -1;
  auto [end, error] = std::from_chars(text.data() + slash + 1, text.data() + text.size(), bits);
  if (!base || error != std::errc{} || end != text.data() + text.size() || bits < 0 || bits > 32)
    return std::nullopt;
  subnet out{.base = *base, .bits = bits};
  if ((out.base & ~out.mask()) != 0)
    return std::nullopt;
  return out;
}

bool contains(const subnet& outer, const subnet& inner) {
  return inner.bits >= outer.bits && (inner.base & outer.mask()) == outer.base;
}

} // namespace

bool is_pod_subnet(const podnet_options& o, const std::string& text) {
  auto cluster = parse_subnet(o.cluster_cidr);
  auto one = parse_subnet(text);
  return cluster && one && contains(*cluster, *one);
}

std::optional<node_network> network_of(const api::object& node) {
  auto view = views::node::from(node);
  if (!view || !parse_subnet(view->pod_cidr) || !parse_address(view->internal_ip))
    return std::nullopt;
  const auto* ready = views::find(view->conditions, "Ready");
  auto runtime = api::peek_text(*node.body, {"status", "nodeInfo", "containerRuntimeVersion"});
  return node_network{.address = view->internal_ip,
                      .pod_cidr = view->pod_cidr,
                      .lives = ready != nullptr && ready->status != "Unknown" && !runtime.empty()
                               && !runtime.starts_with("simulated:"),
                      .ready = ready != nullptr && ready->status == "True",
                      .created = node.meta.created.value_or(instant{}),
                      .shows_gateway = views::find(view->conditions, "MachineProblem") != nullptr};
}

std::optional<host::route> route_to_pods(const podnet_options& o,
                                         const std::optional<node_network>& self,
                                         const std::string& name, const node_network& n) {
  if (name == o.node || !is_pod_subnet(o, n.pod_cidr)
      || (self && (n.address == self->address || n.pod_cidr == self->pod_cidr)))
    return std::nullopt;
  return host::route{.destination = n.pod_cidr, .via = n.address, .device = o.device};
}

podnet_plan plan_pod_network(const podnet_options& o, const node_networks& nodes) {
  podnet_plan out;
  if (auto self = nodes.find(o.node);
      self != nodes.end() && is_pod_subnet(o, self->second.pod_cidr))
    out.self = self->second;
  std::set<std::string> taken;
  for (const auto& [name, n] : nodes)
    if (auto route = route_to_pods(o, out.self, name, n); route && taken.insert(n.pod_cidr).second)
      out.routes.push_back(std::move(*route));
  return out;
}

std::string cni_config(const podnet_options& o, const std::string& pod_cidr, std::uint32_t mtu,
                       bool gateway) {
  using nlohmann::json;
  json ranges = json::array({json::array({{{"subnet", pod_cidr}}})});
  json ipam{{"type", "host-local"},
            {"dataDir", o.ipam_dir},
            {"ranges", std::move(ranges)},
            {"routes", json::array({{{"dst", "0.0.0.0/0"}}})}};
  json bridge{{"type", "bridge"},     {"bridge", o.bridge},     {"isGateway", gateway},
              {"forceAddress", true}, // a node that got another subnet changes the bridge's address
              {"ipMasq", false},      // the proxy's table does it, knowing what is exempt
              {"hairpinMode", true},  // a pod reaches itself by its Service
              {"mtu", mtu},           {"ipam", std::move(ipam)}};
  json portmap{{"type", "portmap"}, {"capabilities", {{"portMappings", true}}}};
  json out{{"cniVersion", "0.4.0"},
           {"name", "troupe"},
           {"plugins", json::array({std::move(bridge), std::move(portmap)})}};
  return out.dump(2) + '\n';
}

std::optional<pod_port> read_port(const podnet_options& o, const std::string& result) {
  auto file = nlohmann::json::parse(result, nullptr, false);
  try {
    const auto& made = file.at("result");
    const auto& interfaces = made.at("interfaces"); // the bridge, the pod's end here, the one there
    const auto& ip = made.at("ips").at(0);
    auto address = ip.at("address").get<std::string>();
    auto length = address.find('/');
    if (file.at("networkName") != "troupe" || interfaces.at(0).at("name") != o.bridge
        || length == std::string::npos)
      return std::nullopt;
    return pod_port{.name = interfaces.at(1).at("name"),
                    .gateway = ip.at("gateway").get<std::string>() + address.substr(length),
                    .mac = interfaces.at(0).at("mac")};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

route_difference differ(const podnet_options& o, const std::vector<host::route>& own,
                        const std::vector<host::route>& wanted) {
  route_difference out;
  std::map<std::string_view, const host::route*> there; // the first to each destination
  for (const auto& r : own)
    there.emplace(r.destination, &r);
  std::set<std::string_view> kept;
  for (const auto& r : wanted) {
    kept.insert(r.destination);
    auto old = there.find(r.destination);
    if (old == there.end() || old->second->via != r.via
        || (!r.device.empty() && old->second->device != r.device))
      out.set.push_back(r);
  }
  for (const auto& r : own)
    if (!kept.contains(r.destination)
        && (is_pod_subnet(o, r.destination) || r.destination == o.service_cidr))
      out.gone.push_back(r.destination);
  return out;
}

} // namespace troupe::netd
