#include "netd/podnet/plan.hpp"

#include "config/api/peek.hpp"
#include "config/api/views/node.hpp"
#include "config/codec/member.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstdio>
#include <set>

namespace troupe::netd {
namespace {

/// The kubeletVersion of all releases that know only plain routes.
constexpr std::string_view version_without_overlays = "v1.36.0+troupe.0";

/// Nothing unless it is "ADDRESS/BITS" without host bits.
std::optional<ip_range> parse_subnet(const std::string& text) {
  const auto slash = text.find('/');
  const auto out = ip_range::parse(text);
  const auto first = ip_range::parse_address(text.substr(0, slash));
  return slash != std::string::npos && out && first && first->base == out->base ? out
                                                                                : std::nullopt;
}

nlohmann::json part_of(const api::object& node, api::path where) {
  return nlohmann::json::parse(api::peek_raw(*node.body, where).value_or("null"), nullptr, false);
}

void read_second_family(const api::object& node, node_network& to) {
  auto string_in = [](const nlohmann::json& v) {
    return v.is_string() ? v.get<std::string>() : "";
  };
  for (const auto& one : part_of(node, {"spec", "podCIDRs"}))
    if (const auto subnet = parse_subnet(string_in(one));
        subnet && subnet->family != family_of(to.pod_cidr) && to.second_pod_cidr.empty())
      to.second_pod_cidr = subnet->cidr();
  for (const auto& one : part_of(node, {"status", "addresses"}))
    if (const auto address = ip_range::parse_address(string_in(codec::member(one, "address")));
        address && address->family != family_of(to.address) && to.second_address.empty()
        && codec::member(one, "type") == "InternalIP")
      to.second_address = address->text();
}

} // namespace

std::vector<std::string> pod_ranges(const podnet_options& o) {
  std::vector<std::string> out{o.cluster_cidr, o.second_cluster_cidr};
  out.resize(o.cluster_cidr.empty() ? 0 : o.second_cluster_cidr.empty() ? 1 : 2);
  return out;
}

bool is_pod_subnet(const podnet_options& o, const std::string& text) {
  const auto one = parse_subnet(text);
  return one && std::ranges::any_of(pod_ranges(o), [&](const std::string& range) {
           const auto cluster = parse_subnet(range);
           return cluster && cluster->holds(*one);
         });
}

std::vector<std::string> subnets_of(const podnet_options& o, const node_network& n) {
  std::vector<std::string> out{n.pod_cidr, n.second_pod_cidr};
  out.resize(!is_pod_subnet(o, out[0]) ? 0 : !is_pod_subnet(o, out[1]) ? 1 : 2);
  return out;
}

std::string gateway_of(const std::string& subnet) {
  return ip_range::parse(subnet).value_or(ip_range{}).address(1);
}

std::uint64_t digest_of(const std::string& subnet) {
  const auto range = ip_range::parse(subnet).value_or(ip_range{});
  const bool four = range.family == ip_family::v4;
  std::uint64_t out = four ? 0x54 : 0xcbf29ce484222325ULL; // FNV-1a
  for (std::size_t i = 0; i < (four ? 4 : range.base.size()); ++i)
    out = four ? out << 8U | range.base.at(i) : (out ^ range.base.at(i)) * 0x100000001b3ULL;
  return out;
}

std::string mac_of(const std::string& subnet, std::uint8_t first_byte) {
  auto byte = [n = digest_of(subnet)](unsigned i) {
    return static_cast<unsigned>(n >> 8 * i & 255);
  };
  std::array<char, 18> out{};
  (void)std::snprintf(out.data(), out.size(), "%02x:%02x:%02x:%02x:%02x:%02x", first_byte, byte(4),
                      byte(3), byte(2), byte(1), byte(0));
  return out.data();
}

std::optional<node_network> network_of(const api::object& node) {
  auto view = views::node::from(node);
  const auto subnet = view ? parse_subnet(view->pod_cidr) : std::nullopt;
  const auto address = view ? ip_range::parse_address(view->internal_ip) : std::nullopt;
  if (!subnet || !address)
    return std::nullopt;
  const auto* ready = views::find(view->conditions, "Ready");
  auto info = [&](const char* key) {
    return api::peek_text(*node.body, {"status", "nodeInfo", key});
  };
  auto runtime = info("containerRuntimeVersion");
  node_network out{.address = address->text(),
                   .pod_cidr = subnet->cidr(),
                   .lives = ready != nullptr && ready->status != "Unknown" && !runtime.empty()
                            && !runtime.starts_with("simulated:"),
                   .ready = ready != nullptr && ready->status == "True",
                   .created = node.meta.created.value_or(instant{}),
                   .shows_gateway = views::find(view->conditions, "MachineProblem") != nullptr,
                   .released = info("kubeletVersion") == version_without_overlays};
  read_second_family(node, out);
  if (const auto said = node.meta.annotations.find(offer_annotation);
      said != node.meta.annotations.end())
    out.offers = read_offer(said->second);
  return out;
}

std::vector<std::string> addresses_of(const node_network& n) {
  return n.second_address.empty() ? std::vector{n.address}
                                  : std::vector{n.address, n.second_address};
}

std::string address_of(const node_network& n, ip_family of) {
  return family_of(n.address) == of ? n.address : n.second_address;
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

std::string cni_config(const podnet_options& o, const std::vector<std::string>& subnets,
                       std::uint32_t mtu, bool gateway) {
  using nlohmann::json;
  json ranges = json::array();
  json routes = json::array();
  for (const auto& subnet : subnets) {
    ranges.push_back(json::array({{{"subnet", subnet}}}));
    routes.push_back({{"dst", family_of(subnet) == ip_family::v4 ? "0.0.0.0/0" : "::/0"}});
  }
  json ipam{{"type", "host-local"},
            {"dataDir", o.ipam_dir},
            {"ranges", std::move(ranges)},
            {"routes", std::move(routes)}};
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
    if (file.at("networkName") != "troupe" || interfaces.at(0).at("name") != o.bridge)
      return std::nullopt;
    pod_port out{
      .name = interfaces.at(1).at("name"), .gateways = {}, .mac = interfaces.at(0).at("mac")};
    for (const auto& ip : made.at("ips")) {
      const auto address = ip.at("address").get<std::string>();
      if (const auto length = address.find('/'); length != std::string::npos)
        out.gateways.push_back(ip.at("gateway").get<std::string>() + address.substr(length));
    }
    return out.gateways.empty() ? std::nullopt : std::optional{out};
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
    if (const auto to = ip_range::parse(r.destination);
        to && !kept.contains(r.destination)
        && (is_pod_subnet(o, r.destination) || to == ip_range::parse(o.service_cidr)
            || to == ip_range::parse(o.second_service_cidr)))
      out.gone.push_back(r.destination);
  return out;
}

} // namespace troupe::netd
