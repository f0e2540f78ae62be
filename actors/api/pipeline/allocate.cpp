// Cluster IPs and node ports: keys in the store, taken and given back in the Service's own
// transaction.
#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/service_addresses.hpp"
#include "actors/api/pipeline/service_families.hpp"
#include "actors/api/rules/rules.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace troupe::pipeline {
namespace {

using ports = std::set<std::uint16_t>;
using rules::field_path;

constexpr int random_probes = 64;
constexpr std::uint32_t most_probes = 1 << 16;

bool is_service(const context& c) { return c.of.group.empty() && c.of.plural == "services"; }

/// A range to take from. Its lower band is left for explicit wishes (KEP-3070).
struct pool {
  std::uint32_t first = 0;
  std::uint32_t size = 0;
  std::uint32_t band = 0;
};

/// The numbers of a range's addresses, without its own and IPv4's broadcast address. Of a larger
/// range the first 2^30.
pool address_pool(const ip_range& range) {
  auto all = std::uint32_t{1} << std::clamp(width_of(range.family) - range.bits, 2, 30);
  auto usable = all - (range.family == ip_family::v4 ? 2 : 1);
  return {1, usable, std::min(std::min(std::max(16U, all / 16), 256U), usable / 2)};
}

/// The primary first.
std::vector<ip_range> service_ranges_of(const settings& s) {
  std::vector<ip_range> out;
  for (const auto* text : {&s.service_cidr, &s.second_service_cidr})
    if (auto range = ip_range::parse(*text))
      out.push_back(*range);
  invariant(!out.empty(), "the Service range is a network");
  return out;
}

pool port_pool(const settings& s) {
  auto size = static_cast<std::uint32_t>(s.node_port_last - s.node_port_first) + 1;
  auto band = size < 16 ? 0 : std::min(std::max(16U, size / 32), 128U);
  return {s.node_port_first, size, band};
}

/// A free number of the pool: at random, then by searching, the band last.
template <class Free>
std::optional<std::uint32_t> pick(const pool& from, random_source& random, Free free) {
  auto span = from.size - from.band;
  for (int i = 0; i < random_probes; ++i)
    if (auto n = from.first + from.band + static_cast<std::uint32_t>(random.below(span)); free(n))
      return n;
  auto start = static_cast<std::uint32_t>(random.below(span));
  for (std::uint32_t i = 0; i < from.size && i < most_probes; ++i)
    if (auto n = from.first + (from.band + start + i) % from.size; free(n))
      return n;
  return std::nullopt;
}

/// In the spelling of their keys.
std::set<std::string> cluster_ips_of(const json* service) {
  std::set<std::string> out;
  if (!service)
    return out;
  auto add = [&](const json& text) {
    if (auto one = ip_range::parse_address(text.is_string() ? text.get<std::string>() : ""))
      out.insert(one->text());
  };
  const auto& spec = service->at("spec");
  add(rules::member(spec, "clusterIP"));
  for (const auto& one : rules::member(spec, "clusterIPs"))
    add(one);
  return out;
}

ports ports_of(const json* service) {
  ports out;
  if (!service)
    return out;
  const auto& spec = service->at("spec");
  for (const auto& port : spec.value("ports", json::array()))
    if (auto n = port.value("nodePort", 0); n > 0)
      out.insert(static_cast<std::uint16_t>(n));
  if (auto n = spec.value("healthCheckNodePort", 0); n > 0)
    out.insert(static_cast<std::uint16_t>(n));
  return out;
}

bool wants_node_ports(const json& spec) {
  auto type = spec.value("type", "ClusterIP");
  return type == "NodePort"
         || (type == "LoadBalancer" && spec.value("allocateLoadBalancerNodePorts", true));
}

bool wants_health_port(const json& spec) {
  return spec.value("type", "") == "LoadBalancer"
         && spec.value("externalTrafficPolicy", "") == "Local";
}

/// One call of allocate(): what is taken and given back.
struct allocator {
  context& c;
  store::transaction& tx;
  rules::field_errors errors;
  std::string owner;
  bool full = false; // no node port is left: each further search would go through all of them

  void take(std::string key) {
    tx.when.push_back({.what = store::predicate::test::absent, .key = key, .at = {}});
    tx.then.push_back({.what = store::operation::kind::put, .key = std::move(key), .value = owner});
  }
  void give_back(std::string key) {
    tx.then.push_back({.what = store::operation::kind::erase, .key = std::move(key), .value = {}});
  }

  void take_wish(const json& all, const ip_range& wish, const ip_range& range) {
    const auto text = wish.text();
    auto refuse = [&](const std::string& why) {
      errors.invalid(field_path{"spec.clusterIPs"}, all,
                     "failed to allocate IP " + text + ": " + why);
    };
    const bool broadcast = range.family == ip_family::v4
                           && text == range.address((std::uint64_t{1} << (32 - range.bits)) - 1);
    if (!range.holds(wish) || text == range.address() || broadcast)
      return refuse("the provided IP (" + text
                    + ") is not in the valid range. The range of valid IPs is " + range.cidr());
    if (c.view.get(cluster_ip_key(text)))
      return refuse("provided IP is already allocated");
    take(cluster_ip_key(text));
  }

  void take_any(json& all, const ip_range& range) {
    auto own = cluster_addresses_of(c.env.set);
    auto chosen = pick(address_pool(range), c.env.random, [&](std::uint32_t n) {
      auto one = range.address(n);
      return !c.view.get(cluster_ip_key(one)) && own.as_cluster_ip(one).empty();
    });
    if (!chosen)
      return errors.invalid(field_path{"spec.clusterIPs"}, all,
                            "failed to allocate a service IP: range is full");
    all.push_back(range.address(*chosen));
    take(cluster_ip_key(range.address(*chosen)));
  }

  /// One for each of its families: the one that it has, the one wished for, or any.
  void addresses(json& spec, const json* old) {
    static const json none;
    const auto& was = old ? old->at("spec") : none;
    const auto ranges = service_ranges_of(c.env.set);
    std::vector<ip_family> families;
    std::ranges::transform(ranges, std::back_inserter(families), &ip_range::family);
    if (!settle_families(spec, was, families, errors) || spec.value("clusterIP", "") == "None")
      return;
    const auto had = cluster_ips_of(old);
    auto all = spec.value("clusterIPs", json::array());
    for (std::size_t i = 0; i < spec["ipFamilies"].size() && errors.empty(); ++i) {
      const auto family = spec["ipFamilies"][i] == "IPv6" ? ip_family::v6 : ip_family::v4;
      const auto& range = ranges.front().family == family ? ranges.front() : ranges.back();
      if (i >= all.size())
        take_any(all, range);
      else if (auto wish = ip_range::parse_address(all[i].get<std::string>());
               wish && !had.contains(wish->text()))
        take_wish(all, *wish, range);
    }
    if (!errors.empty())
      return;
    spec["clusterIP"] = all[0];
    spec["clusterIPs"] = std::move(all);
  }

  /// Takes the port of one field: the one wished for, or any.
  void port(json& holder, const char* field, const field_path& at, const ports& had, ports& have) {
    auto from = port_pool(c.env.set);
    auto wish = holder.value(field, 0);
    auto taken = [&](std::uint32_t n) {
      return c.view.get(node_port_key(static_cast<std::uint16_t>(n))) != nullptr;
    };
    if (wish == 0) {
      auto chosen = pick(from, c.env.random, [&](std::uint32_t n) {
        return !have.contains(static_cast<std::uint16_t>(n)) && !taken(n);
      });
      full = !chosen;
      if (!chosen)
        return errors.invalid(at, wish, "failed to allocate a nodePort: range is full");
      wish = static_cast<int>(*chosen);
      holder[field] = wish;
    }
    auto number = static_cast<std::uint16_t>(wish);
    if (have.contains(number)) // the same number under another protocol
      return;
    if (!had.contains(number)) {
      if (wish < static_cast<int>(from.first) || wish >= static_cast<int>(from.first + from.size))
        return errors.invalid(
          at, wish,
          "provided port is not in the valid range. The range of valid ports is "
            + std::to_string(c.env.set.node_port_first) + "-"
            + std::to_string(c.env.set.node_port_last));
      if (taken(number))
        return errors.invalid(at, wish, "provided port is already allocated");
      take(node_port_key(number));
    }
    have.insert(number);
  }
};

/// The node port of the same port before: kept when both want one, dropped when none is wanted any
/// more.
void keep_node_ports(json& spec, const json& was) {
  if (!spec.contains("ports") || !was.contains("ports") || !wants_node_ports(was))
    return;
  auto number = [](const json& p) {
    return std::pair{p.value("port", 0), p.value("protocol", "TCP")};
  };
  std::map<std::pair<int, std::string>, const json*> had;
  for (const auto& before : was["ports"])
    if (before.contains("nodePort"))
      had.emplace(number(before), &before);
  for (auto& port : spec["ports"]) {
    auto found = had.find(number(port));
    if (found == had.end())
      continue;
    const auto& before = *found->second;
    auto given = port.value("nodePort", 0);
    if (wants_node_ports(spec) && given == 0)
      port["nodePort"] = before["nodePort"];
    else if (!wants_node_ports(spec) && spec.value("type", "") != "LoadBalancer"
             && given == before["nodePort"])
      port.erase("nodePort"); // it came back only because the client had read it
  }
}

/// What a Service of another type had: it came back only because the client had read it.
void drop_outgrown(json& spec, const json& was) {
  auto drop = [&](const char* key) {
    if (auto at = spec.find(key); at != spec.end() && *at == was.value(key, json(0)))
      spec.erase(at);
  };
  auto type = spec.value("type", "ClusterIP");
  if (type == "ExternalName")
    for (const char* key : {"clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"})
      drop(key);
  if (type != "LoadBalancer")
    for (const char* key : {"allocateLoadBalancerNodePorts", "loadBalancerClass"})
      drop(key);
  if (type != "LoadBalancer" && type != "NodePort" && !spec.contains("externalIPs"))
    drop("externalTrafficPolicy");
  if (!wants_health_port(spec))
    drop("healthCheckNodePort");
}

} // namespace

void keep_allocations(const context& c, json& tree, const json& old) {
  if (!is_service(c) || !tree.contains("spec") || !old.contains("spec"))
    return;
  auto& spec = tree["spec"];
  const auto& was = old["spec"];
  auto external = [](const json& s) { return s.value("type", "ClusterIP") == "ExternalName"; };
  if (!external(spec) && !external(was))
    keep_families(spec, was);
  keep_node_ports(spec, was);
  if (wants_health_port(spec) && wants_health_port(was)
      && spec.value("healthCheckNodePort", 0) == 0)
    spec["healthCheckNodePort"] = was.value("healthCheckNodePort", 0);
  drop_outgrown(spec, was);
  if (!c.sub && spec.value("type", "ClusterIP") != "LoadBalancer" && tree.contains("status"))
    tree["status"].erase("loadBalancer"); // its addresses lead nowhere any more
}

result<void> allocate(context& c, json* tree, const json* old, store::transaction& tx) {
  if (!is_service(c))
    return {};
  auto had_ports = ports_of(old);
  ports have_ports;
  allocator a{c, tx, {}, c.request.ns + "/" + c.request.name};
  if (tree) {
    CHECK_RETURN(guard_addresses(c, *tree, old));
    auto& spec = (*tree)["spec"];
    auto type = spec.value("type", "ClusterIP");
    a.owner = c.request.ns + "/" + (*tree)["metadata"].value("name", "");
    if (type == "ExternalName") {
      for (const char* key : {"clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"})
        spec.erase(key);
    } else {
      a.addresses(spec, old);
    }
    if (wants_node_ports(spec) && spec.contains("ports"))
      for (std::size_t i = 0; i < spec["ports"].size() && !a.full; ++i)
        a.port(spec["ports"][i], "nodePort", (field_path{"spec.ports"}[i]) / "nodePort", had_ports,
               have_ports);
    if (wants_health_port(spec))
      a.port(spec, "healthCheckNodePort", field_path{"spec.healthCheckNodePort"}, had_ports,
             have_ports);
  }
  const auto have_addresses = cluster_ips_of(tree);
  for (const auto& address : cluster_ips_of(old))
    if (!have_addresses.contains(address))
      a.give_back(cluster_ip_key(address));
  for (auto port : had_ports)
    if (!have_ports.contains(port))
      a.give_back(node_port_key(port));
  if (a.errors.empty())
    return {};
  return rules::invalid(c.of, tree ? (*tree)["metadata"].value("name", "") : "", a.errors);
}

} // namespace troupe::pipeline
