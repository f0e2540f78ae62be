#include "netd/proxy/nftables/rules.hpp"

#include "netd/model/ranges.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace troupe::netd {
namespace {

std::string number(std::size_t n) { return std::to_string(n); }

/// One rule for each.
std::string for_ranges(const std::vector<std::string>& all, const std::string& before,
                       const char* after) {
  std::string out;
  for (const auto& range : all)
    out.append(out.empty() ? "" : "\n    ").append(before).append(" ").append(range).append(after);
  return out;
}

std::string no_pod_to(const proxy_options& o) {
  return "iifname != \"" + o.bridge + "\" " + dialect_of(o).destination;
}

/// nftables cannot compare two fields, so each pair of their bytes is looked up, the last first.
std::string goes_to_its_sender(const proxy_options& o) {
  const std::size_t bits = width_of(o.family);
  const std::size_t source = o.family == ip_family::v4 ? 96 : 64; // the destination follows it
  std::string out;
  for (auto end = source + bits; end > source; end -= 8)
    out += "@nh," + number(end - 8) + ",8 . @nh," + number(end - 8 + bits) + ",8 @same_byte ";
  return out;
}

void add_sets(frame_text& to, const proxy_options& o) {
  const auto& ip = dialect_of(o).address_type;
  const std::string port = "inet_proto . inet_service";
  const auto address = ip + " . " + port;
  const auto target = " . classid : " + ip + " . inet_service";
  for (const auto& d : doors) {
    const auto& key = d.by_address ? address : port;
    to.declare(std::string{"map "} + d.verdicts, key + " : verdict");
    to.declare(std::string{"set "} + d.prefix + "known", key + " . classid");
    to.declare(std::string{"map "} + d.prefix + "ids", key + target);
  }
  to.declare("set refused", port);
  to.declare("set refused_services", address);
  to.declare("set guarded", address);
  to.declare("set allowed", address + " . " + ip + "; flags interval");
  std::vector<std::string> pairs;
  for (std::size_t byte = 0; byte <= UINT8_MAX; ++byte)
    pairs.push_back(number(byte) + " . " + number(byte));
  to.text += "  set same_byte { typeof @nh,0,8 . @nh,0,8; flags constant; elements = { "
             + joined(pairs) + " }; }\n";
  auto exempt = o.no_masquerade;
  exempt.insert(exempt.begin(), o.cluster_cidr);
  to.declare("set exempt",
             ip + "; flags interval; auto-merge; elements = { " + joined(exempt) + " }");
}

void add_translation(frame_text& to, const proxy_options& o) {
  const auto& d = dialect_of(o);
  const auto at_node = d.destination + " != " + d.loopback + " fib daddr type local " + d.by_port;
  const auto from_pods = d.source + ' ' + o.cluster_cidr;
  const auto from_others = d.source + " != " + o.cluster_cidr;
  // Who comes from outside has ways of its own, if a Service says so.
  to.chain("outside", {d.by_address + " vmap @outer_services", at_node + " vmap @outer_nodeports"});
  to.chain("by_port", {at_node + " vmap @nodeports"});
  to.chain("dispatch", {from_others + " fib saddr type != local jump outside",
                        for_ranges(o.ceded, no_pod_to(o), " goto by_port"),
                        d.by_address + " vmap @services", "goto by_port"});
  // Before the rules for host ports, at -100: no pod takes a Service's node port.
  to.chain("prerouting", {"type nat hook prerouting priority -101;", "jump dispatch"});
  to.chain("output", {"type nat hook output priority -101;", "jump dispatch"});
  to.chain(
    "translated",
    {goes_to_its_sender(o) + "masquerade", "meta mark & 0x4000 != 0 masquerade",
     o.bridge_passes_by ? from_pods + " oifname \"" + o.bridge + "\" masquerade" : "",
     "ct original " + d.destination + ' ' + o.service_cidr + ' ' + from_others + " masquerade"});
  to.chain("postrouting",
           {"type nat hook postrouting priority 100;", "ct status dnat jump translated",
            from_pods + ' ' + d.destination + " != @exempt fib saddr type != local masquerade"});
}

void add_refusals(frame_text& to, const proxy_options& o) {
  const auto& d = dialect_of(o);
  to.chain("guard", {"type filter hook prerouting priority -110;",
                     "ct state new " + d.by_address + " @guarded " + d.destination + " . "
                       + d.header_protocol + " . th dport . " + d.source + " != @allowed drop"});
  to.chain("refusal", {"meta l4proto tcp reject with tcp reset",
                       "meta l4proto != " + d.icmp + " reject", "drop"});
  to.chain("no_service",
           // A client or a node may have an address in the Service range. Neighbour discovery and
           // overlays are not tracked.
           {"ct state { established, related, untracked } return",
            for_ranges(o.spared, d.destination, " return"),
            "ct state invalid drop", // a reset would end the connection that it strayed from
            "goto refusal"});
  to.chain("refuse",
           {for_ranges(o.ceded, no_pod_to(o), " return"),
            d.destination + ' ' + o.service_cidr + " fib daddr type != local jump no_service",
            "ct status dnat return",
            "ct state new " + d.by_address + " @refused_services goto refusal"});
  to.chain("forward", {"type filter hook forward priority 0;", "jump refuse"});
  to.chain("filter_output", {"type filter hook output priority 0;", "jump refuse"});
  to.chain("input", {"type filter hook input priority 0;", "jump refuse", "ct status dnat return",
                     "ct state new " + d.destination + " != " + d.loopback + ' ' + d.by_port
                       + " @refused goto refusal"});
}

std::string suffix_of(protocol over) {
  return over == protocol::tcp ? std::string{} : std::string{"_"}.append(text(over));
}

constexpr std::size_t least_capacity = 16;

/// How far a capacity is from the next smaller one.
std::size_t step_at(std::size_t count) {
  return count <= least_capacity ? least_capacity : std::bit_floor(count - 1) / 4;
}

} // namespace

const dialect& dialect_of(const proxy_options& o) {
  static const dialect v4{.ip = "ip",
                          .address_type = "ipv4_addr",
                          .loopback = "127.0.0.0/8",
                          .icmp = "icmp",
                          .protocol_key = "ip protocol",
                          .header_protocol = "ip protocol",
                          .client = "ip saddr . ip daddr",
                          .client_type = "ip saddr . ip daddr"};
  static const dialect v6{
    .ip = "ip6",
    .address_type = "ipv6_addr",
    .loopback = "::1",
    .icmp = "ipv6-icmp",
    .protocol_key = "meta l4proto",
    .header_protocol = "ip6 nexthdr",
    .client = "jhash ip6 saddr mod 4294967295 seed 0x1 . jhash ip6 daddr mod 4294967295 seed 0x1",
    .client_type = "numgen random mod 65536 . numgen random mod 65536"};
  return o.family == ip_family::v4 ? v4 : v6;
}

std::string table_of(const proxy_options& o) { return dialect_of(o).ip + ' ' + o.table; }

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
  std::vector<std::size_t> out;
  if (capacity == least_capacity) {
    for (auto below = capacity; below > 1; --below)
      out.push_back(below);
  } else {
    out.assign(tries, capacity);
    out.push_back(capacity - step_at(capacity) + 1);
  }
  out.push_back(1); // also for a packet that came to this chain just before a commit emptied slots
  return out;
}

std::string chain_script(const proxy_options& o, const pick_chain& c) {
  auto in = std::find_if(doors.begin(), doors.end(),
                         [&](const door& d) { return c.door == std::string_view{d.prefix}; });
  const auto& words = dialect_of(o);
  auto table = table_of(o) + ' ';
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
  const auto& key = in->by_address ? words.by_address : words.by_port;
  const auto translate = "dnat " + words.ip + " to ";
  auto map = slots_map(c.door, c.over, c.sticky_seconds != 0);
  auto slot = key + " . numgen random mod ";
  auto pick = [&](std::size_t below) { return slot + number(below) + " map @" + map; };
  auto add_slots =
    "add map " + table + map + " { typeof " + slot + "65536 : "; // only the type counts
  if (c.sticky_seconds == 0) {
    // Not `th dport`: nft 1.0.6 refuses further rules for a map that has it among its data.
    const std::string over{netd::text(c.over)};
    out += add_slots + words.destination + " . " + over + " dport; }\n";
    const auto head = "meta l4proto " + over + ' ' + translate;
    for (auto below : draws_for(c.capacity))
      rule(head + pick(below));
    return out;
  }
  auto clients = "clients" + number(c.sticky_seconds);
  auto client = words.client + " . " + words.by_port;
  out += add_slots + "meta priority; }\n" //
         + "add map " + table + clients + " { typeof " + words.client_type + " . " + words.by_port
         + " : meta priority; size 65536; flags dynamic,timeout; timeout "
         + number(c.sticky_seconds) + "s; }\n";
  rule("meta priority set " + client + " map @" + clients);
  // Whose endpoint went gets another one. An update alone would keep what is remembered.
  auto unknown = key + " . meta priority != @" + c.door + "known ";
  rule(unknown + "delete @" + clients + " { " + client + " : meta priority }");
  for (auto below : draws_for(c.capacity))
    rule(unknown + "meta priority set " + pick(below));
  rule("update @" + clients + " { " + client + " : meta priority }");
  rule(translate + key + " . meta priority map @" + c.door + "ids");
  return out;
}

std::string pick_chain::name() const {
  return (masquerade ? "m" : "") + door + number(capacity)
         + (sticky_seconds == 0 ? "" : "t" + number(sticky_seconds)) + suffix_of(over);
}

std::string base_script(const proxy_options& o) {
  frame_text frame;
  add_sets(frame, o);
  add_translation(frame, o);
  add_refusals(frame, o);
  const auto table = "table " + table_of(o);
  return "add " + table + "\ndelete " + table + "\nadd " + table + '\n' + table + " {\n"
         + frame.text + "}\n";
}

} // namespace troupe::netd
