#include "netd/proxy/nftables/rules.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace troupe::netd {
namespace {

std::string number(std::size_t n) { return std::to_string(n); }

constexpr const char* by_address = "ip daddr . ip protocol . th dport";
constexpr const char* by_port = "ip protocol . th dport";
constexpr std::array<door, 4> doors{{
  {"s", "services", by_address},
  {"n", "nodeports", by_port},
  {"os", "outer_services", by_address},
  {"on", "outer_nodeports", by_port},
}};

std::string suffix_of(protocol over) {
  return over == protocol::tcp ? std::string{} : std::string{"_"}.append(text(over));
}

/// How far a capacity is from the next smaller one.
std::size_t step_at(std::size_t count) {
  return std::max<std::size_t>(std::bit_floor(count - 1) / 4, 1);
}

} // namespace

const door& door_of(const way& w) {
  return doors.at((w.for_outside ? 2U : 0U) + (w.address.empty() ? 1U : 0U));
}

bool is_verdict_map(const std::string& name) {
  return std::any_of(doors.begin(), doors.end(), [&](const door& d) { return name == d.verdicts; });
}

std::string slots_map(const std::string& door, protocol over, bool sticky) {
  return door + (sticky ? "id_slots" : "slots") + suffix_of(over);
}

std::size_t capacity_for(std::size_t count) {
  const auto step = step_at(count);
  return (count + step - 1) / step * step;
}

std::vector<std::size_t> draws_for(std::size_t capacity) {
  constexpr std::size_t tries = 6;
  const auto least = capacity - step_at(capacity) + 1;
  std::vector<std::size_t> out(least == capacity ? 0 : tries, capacity);
  out.push_back(least);
  if (least > 1) // for a packet that came to this chain just before a commit emptied slots
    out.push_back(1);
  return out;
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
  auto map = slots_map(c.door, c.over, c.sticky_seconds != 0);
  auto slot = key + " . numgen random mod ";
  auto pick = [&](std::size_t below) { return slot + number(below) + " map @" + map; };
  auto add_slots = "add map " + table + map + " { typeof " + slot + "65536 : "; // only the type counts
  if (c.sticky_seconds == 0) {
    // Not `th dport`: nft 1.0.6 refuses further rules for a map that has it among its data.
    const std::string over{netd::text(c.over)};
    out += add_slots + "ip daddr . " + over + " dport; }\n";
    for (auto below : draws_for(c.capacity))
      rule("meta l4proto " + over + " dnat ip to " + pick(below));
    return out;
  }
  auto clients = "clients" + number(c.sticky_seconds);
  auto client = "ip saddr . " + std::string{by_address};
  out += add_slots + "meta priority; }\n" //
         + "add map " + table + clients + " { typeof " + client
         + " : meta priority; size 65536; flags dynamic,timeout; timeout "
         + number(c.sticky_seconds) + "s; }\n";
  rule("meta priority set " + client + " map @" + clients);
  // Whose endpoint went gets another one. An update alone would keep what is remembered.
  auto unknown = key + " . meta priority != @" + c.door + "known ";
  rule(unknown + "delete @" + clients + " { " + client + " : meta priority }");
  for (auto below : draws_for(c.capacity))
    rule(unknown + "meta priority set " + pick(below));
  rule("update @" + clients + " { " + client + " : meta priority }");
  rule("dnat ip to " + key + " . meta priority map @" + c.door + "ids");
  return out;
}

std::string pick_chain::name() const {
  return (masquerade ? "m" : "") + door + number(capacity)
         + (sticky_seconds == 0 ? "" : "t" + number(sticky_seconds)) + suffix_of(over);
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

} // namespace troupe::netd
