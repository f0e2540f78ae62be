#include "netd/proxy/nftables/rules.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cstdio>

namespace troupe::netd {
namespace {

std::string number(std::size_t n) { return std::to_string(n); }

/// The ways in: by which part of a packet its way is found.
struct door {
  const char* prefix;
  const char* verdicts; // the map that leads from there to a chain
  const char* key;
};
constexpr const char* by_address = "ip daddr . ip protocol . th dport";
constexpr const char* by_port = "ip protocol . th dport";
constexpr std::array<door, 4> doors{{
  {"s", "services", by_address},
  {"n", "nodeports", by_port},
  {"os", "outer_services", by_address},
  {"on", "outer_nodeports", by_port},
}};

const door& door_of(const way& w) {
  return doors.at((w.for_outside ? 2U : 0U) + (w.address.empty() ? 1U : 0U));
}

/// An IPv4 address as the type of `meta priority` writes numbers: the only field that can carry an
/// endpoint from one map to the next.
std::string as_number(const std::string& ip) {
  in_addr parsed{};
  inet_pton(AF_INET, ip.c_str(), &parsed);
  auto n = ntohl(parsed.s_addr);
  std::array<char, 16> out{};
  std::snprintf(out.data(), out.size(), "%x:%x", n >> 16U, n & 0xffffU);
  return out.data();
}

void add_endpoints(ruleset& out, const way& w, std::uint32_t sticky, const std::string& key) {
  const auto& in = door_of(w);
  pick_chain chain{
    .masquerade = false, .sticky_seconds = sticky, .door = in.prefix, .count = w.endpoints.size()};
  out.chains.insert(chain);
  chain.masquerade = w.masquerade;
  out.chains.insert(chain);
  out.elements[in.verdicts][key] = "goto " + chain.name();
  auto map = chain.door + (sticky == 0 ? "e" : "i") + number(chain.count);
  for (std::size_t i = 0; i < chain.count; ++i) {
    const auto& e = w.endpoints[i];
    auto to = e.ip + " . " + number(e.port);
    auto id = sticky == 0 ? std::string{} : as_number(e.ip);
    out.elements[map][key + " . " + number(i)] = sticky == 0 ? to : id;
    if (sticky != 0) {
      out.elements[chain.door + "known"][key + " . " + id];
      out.elements[chain.door + "ids"][key + " . " + id] = to;
    }
    out.elements["hairpin"][e.ip + " . " + e.ip];
  }
}

bool is_verdict_map(const std::string& name) {
  return std::any_of(doors.begin(), doors.end(), [&](const door& d) { return name == d.verdicts; });
}

std::string element_script(const proxy_options& o, const char* order, const std::string& name,
                           const std::map<std::string, std::string>& elements) {
  std::string out = std::string{order} + " element ip " + o.table + " " + name + " { ";
  bool first = true;
  for (const auto& [key, value] : elements) {
    if (!first)
      out += ", ";
    first = false;
    out += key;
    if (!value.empty())
      out += " : " + value;
  }
  return out + " }\n";
}

std::string chain_script(const proxy_options& o, const pick_chain& c) {
  auto in = std::find_if(doors.begin(), doors.end(),
                         [&](const door& d) { return c.door == std::string_view{d.prefix}; });
  auto table = "ip " + o.table + ' ';
  auto name = c.name();
  auto out = "add chain " + table + name + "\n";
  auto rule = [&](const std::string& text) {
    out += "add rule " + table + name + ' ' + text + '\n';
  };
  if (c.masquerade) {
    auto plain = c;
    plain.masquerade = false;
    rule("meta mark set meta mark or 0x4000");
    rule("goto " + plain.name());
    return out;
  }
  auto key = std::string{in->key};
  auto pick = key + " . numgen random mod " + number(c.count);
  if (c.sticky_seconds == 0) {
    auto map = c.door + "e" + number(c.count);
    out += "add map " + table + map + " { typeof " + pick + " : ip daddr . th dport; }\n";
    rule("dnat ip to " + pick + " map @" + map);
    return out;
  }
  auto map = c.door + "i" + number(c.count);
  auto clients = "clients" + number(c.sticky_seconds);
  auto client = "ip saddr . " + std::string{by_address};
  out += "add map " + table + map + " { typeof " + pick + " : meta priority; }\n" //
         + "add map " + table + clients + " { typeof " + client
         + " : meta priority; size 65536; flags dynamic,timeout; timeout "
         + number(c.sticky_seconds) + "s; }\n";
  rule("meta priority set " + client + " map @" + clients);
  // Whose endpoint went gets another one. An update alone would keep what is remembered.
  rule(key + " . meta priority != @" + c.door + "known delete @" + clients + " { " + client
       + " : meta priority } meta priority set " + pick + " map @" + map);
  rule("update @" + clients + " { " + client + " : meta priority }");
  rule("dnat ip to " + key + " . meta priority map @" + c.door + "ids");
  return out;
}

} // namespace

std::string pick_chain::name() const {
  return (masquerade ? "m" : "") + door + number(count)
         + (sticky_seconds == 0 ? "" : "t" + number(sticky_seconds));
}

ruleset rules(const std::vector<service_route>& routes) {
  ruleset out;
  for (const auto& r : routes)
    for (const auto& w : r.ways) {
      auto key = std::string{text(r.over)} + " . " + number(w.port);
      if (!w.address.empty())
        key = w.address + " . " + key;
      if (!w.endpoints.empty())
        add_endpoints(out, w, r.sticky_seconds, key);
      else if (w.drops)
        out.elements[door_of(w).verdicts][key] = "drop";
      else // nothing to translate to: the packet keeps its destination and is refused by the filter
        out.elements[w.address.empty() ? "refused" : "refused_services"][key];
      for (const auto& subnet : w.address.empty() ? std::vector<std::string>{} : w.allowed) {
        out.elements["guarded"][key];
        out.elements["allowed"][key + " . " + subnet];
      }
    }
  return out;
}

std::string base_script(const proxy_options& o) {
  auto table = "ip " + o.table;
  std::string exempt = o.cluster_cidr;
  for (const auto& range : o.no_masquerade)
    exempt += ", " + range;
  const std::string address = "ipv4_addr . inet_proto . inet_service";
  const std::string port = "inet_proto . inet_service";
  std::string sticky;
  for (const auto& d : doors) {
    auto key = (d.key == std::string_view{by_address} ? address : port) + " . classid";
    sticky += std::string{"  set "} + d.prefix + "known { type " + key + "; }\n  map " + d.prefix
              + "ids { type " + key + " : ipv4_addr . inet_service; }\n";
  }
  auto for_each = [](const std::vector<std::string>& ranges, const std::string& before,
                     const char* verdict) {
    std::string out;
    for (const auto& range : ranges)
      out.append("    ").append(before).append("ip daddr ").append(range).append(verdict);
    return out;
  };
  const auto no_pod = "iifname != \"" + o.bridge + "\" ";
  const auto ceded = for_each(o.ceded, no_pod, " goto by_port\n");
  const auto unrefused = for_each(o.ceded, no_pod, " return\n");
  const auto spared = for_each(o.spared, "", " return\n");
  return "add table " + table + "\ndelete table " + table + "\nadd table " + table + "\n" //
         + "table " + table + " {\n" + "  map services { type " + address + " : verdict; }\n"
         + "  map nodeports { type " + port + " : verdict; }\n" + "  map outer_services { type "
         + address + " : verdict; }\n" + "  map outer_nodeports { type " + port + " : verdict; }\n"
         + "  set refused { type " + port + "; }\n" + "  set refused_services { type " + address
         + "; }\n" + "  set guarded { type " + address + "; }\n" + "  set allowed { type " + address
         + " . ipv4_addr; flags interval; }\n" + "  set hairpin { type ipv4_addr . ipv4_addr; }\n"
         + sticky + "  set exempt { type ipv4_addr; flags interval; auto-merge; elements = { "
         + exempt
         + " } }\n"
         // Who comes from outside has ways of its own, if a Service says so.
         + "  chain outside {\n    " + by_address + " vmap @outer_services\n"
         + "    ip daddr != 127.0.0.0/8 fib daddr type local " + by_port
         + " vmap @outer_nodeports\n  }\n"
         + "  chain by_port {\n    ip daddr != 127.0.0.0/8 fib daddr type local " + by_port
         + " vmap @nodeports\n  }\n" + "  chain dispatch {\n    ip saddr != " + o.cluster_cidr
         + " fib saddr type != local jump outside\n" + ceded + "    " + by_address
         + " vmap @services\n    goto by_port\n  }\n"
         // Before the rules for host ports, at -100: no pod takes a Service's node port.
         + "  chain prerouting { type nat hook prerouting priority -101; jump dispatch; }\n"
         + "  chain output { type nat hook output priority -101; jump dispatch; }\n"
         + "  chain postrouting {\n    type nat hook postrouting priority 100;\n"
         + "    ct status dnat ip saddr . ip daddr @hairpin masquerade\n"
         + "    ct status dnat meta mark & 0x4000 != 0 masquerade\n"
         + (o.bridge_passes_by ? "    ct status dnat ip saddr " + o.cluster_cidr + " oifname \""
                                   + o.bridge + "\" masquerade\n"
                               : "")
         + "    ct status dnat ct original ip daddr " + o.service_cidr
         + " ip saddr != " + o.cluster_cidr + " masquerade\n" + "    ip saddr " + o.cluster_cidr
         + " ip daddr != @exempt fib saddr type != local masquerade\n  }\n"
         + "  chain guard {\n    type filter hook prerouting priority -110;\n    ct state new "
         + by_address + " @guarded " + by_address + " . ip saddr != @allowed drop\n  }\n"
         // Not the answers to a client whose own address is in the Service range.
         + "  chain no_service {\n    ct direction reply return\n" + spared
         + "    meta l4proto tcp reject with tcp reset\n"
         + "    meta l4proto != icmp reject with icmp type port-unreachable\n    drop\n  }\n"
         + "  chain refuse {\n" + unrefused + "    ip daddr " + o.service_cidr
         + " fib daddr type != local jump no_service\n    ct state new " + by_address
         + " @refused_services meta l4proto tcp reject with tcp reset\n    ct state new "
         + by_address + " @refused_services reject\n  }\n"
         + "  chain forward { type filter hook forward priority 0; jump refuse; }\n"
         + "  chain filter_output { type filter hook output priority 0; jump refuse; }\n"
         + "  chain input {\n    type filter hook input priority 0; jump refuse;\n"
         + "    ip protocol . th dport @refused meta l4proto tcp reject with tcp reset\n"
         + "    ip protocol . th dport @refused reject\n  }\n}\n";
}

void nft_elements::put(const std::string& service, const std::vector<service_route>& routes) {
  auto made = rules(routes);
  auto& before = services_[service];
  for (const auto& [name, elements] : before.elements)
    for (const auto& [key, value] : elements) {
      elements_[{name, key}].wanted.erase(service);
      touched_.emplace(name, key);
    }
  for (const auto& [name, elements] : made.elements)
    for (const auto& [key, value] : elements) {
      elements_[{name, key}].wanted[service] = value;
      touched_.emplace(name, key);
    }
  chains_.insert(made.chains.begin(), made.chains.end());
  if (made.elements.empty())
    services_.erase(service);
  else
    before = std::move(made);
}

std::set<std::string> nft_elements::services() const {
  std::set<std::string> out;
  for (const auto& [service, elements] : services_)
    out.insert(out.end(), service);
  return out;
}

std::string nft_elements::change_script(const proxy_options& o) const {
  std::string out;
  for (const auto& chain : chains_) // plain ones first: others go on to them
    if (!shown_chains_.contains(chain))
      out += chain_script(o, chain);
  std::map<std::string, std::map<std::string, std::string>> gone;
  std::map<std::string, std::map<std::string, std::string>> fresh;
  for (const auto& at : touched_) {
    const auto& e = elements_.at(at);
    const auto* value = e.wanted.empty() ? nullptr : &e.wanted.begin()->second;
    if (value ? e.shown == *value : !e.shown)
      continue;
    if (e.shown)
      gone[at.first].emplace(at.second, *e.shown);
    if (value)
      fresh[at.first].emplace(at.second, *value);
  }
  // Verdicts lead to endpoints: take verdicts away first, add them last.
  auto scripts = [&](const char* order, const auto& maps, bool verdicts) {
    for (const auto& [name, elements] : maps)
      if (is_verdict_map(name) == verdicts)
        out += element_script(o, order, name, elements);
  };
  scripts("delete", gone, true);
  scripts("delete", gone, false);
  scripts("add", fresh, false);
  scripts("add", fresh, true);
  return out;
}

std::map<std::string, std::map<std::string, std::string>> nft_elements::shown() const {
  std::map<std::string, std::map<std::string, std::string>> out;
  for (const auto& [at, e] : elements_)
    if (e.shown)
      out[at.first].emplace(at.second, *e.shown);
  return out;
}

void nft_elements::applied() {
  shown_chains_ = chains_;
  for (const auto& at : touched_) {
    auto found = elements_.find(at);
    if (found->second.wanted.empty())
      elements_.erase(found);
    else
      found->second.shown = found->second.wanted.begin()->second;
  }
  touched_.clear();
}

void nft_elements::lost() {
  shown_chains_.clear();
  chains_.clear();
  for (const auto& [service, made] : services_)
    chains_.insert(made.chains.begin(), made.chains.end());
  touched_.clear();
  std::erase_if(elements_, [](const auto& e) { return e.second.wanted.empty(); });
  for (auto& [at, e] : elements_) {
    e.shown.reset();
    touched_.insert(touched_.end(), at);
  }
}

} // namespace troupe::netd
