#include "netd/podnet/bgp/plan.hpp"

#include "config/base/printable.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::netd {
namespace {

constexpr std::uint16_t routers_port = 179;
// Seconds. Peers keep this node's routes for so long after its BIRD has gone without a word. Nodes
// can wait long, since they also learn from the API that a node is gone.
constexpr int kept_by_nodes = 3600;
constexpr int kept_by_routers = 120;
// After a restart BIRD changes and announces nothing until all peers are back, or for so long.
constexpr int recovery_wait = 15;

failure bad_setting(std::string message) {
  return {.reason = reason::invalid, .message = std::move(message)};
}

bool is_asn(std::uint32_t n) { return n != 0 && n != 23456 && n != 0xffffffff; }
constexpr auto asn_advice = "give a number from 1 to 4294967294 other than 23456, such as 64512";

std::string digit_of(ip_family f) { return f == ip_family::v4 ? "4" : "6"; }

/// An IPv4 address; without one, a hash (FNV-1a) of the IPv6 address in its form.
std::string router_id(const checked_node& self) {
  if (const auto* v4 = first_in(ip_family::v4, self.addresses))
    return v4->text();
  std::uint32_t hash = 0x811c9dc5;
  for (const auto byte : self.addresses.front().base)
    hash = (hash ^ byte) * 0x01000193U;
  return ip_range{.bits = 0}.address(std::max(hash, 1U));
}

std::string protocol_name(const bgp_session& s) {
  auto out = (s.node.empty() ? "router_" : "node_") + s.address.text();
  std::ranges::replace_if(
    out, [](char c) { return c == '.' || c == ':'; }, '_');
  return out;
}

std::map<ip_range, bgp_session> sessions_of(const bgp_site& site, const roster& nodes) {
  const auto& self = nodes.self();
  std::set<ip_range> machines{self.addresses.begin(), self.addresses.end()};
  std::map<ip_range, bgp_session> out;
  for (const auto& [address, asn] : site.routers) {
    machines.insert(address);
    out[address] = {address, asn};
  }
  for (const auto& [name, node] : nodes.others())
    machines.insert(node.addresses.begin(), node.addresses.end());
  auto is_for_pods = [&](const ip_range& subnet) {
    const auto next = machines.lower_bound(subnet);
    return (next == machines.end() || !subnet.holds(*next))
           && std::ranges::none_of(self.subnets, [&](auto& own) { return own.overlaps(subnet); });
  };
  for (const auto& [name, node] : nodes.others())
    for (const auto& subnet : node.subnets) {
      if (!is_for_pods(subnet))
        continue;
      for (const auto& [address, asn] : site.routers)
        if (address.family == subnet.family)
          out[address].accepted.insert(subnet);
      if (const auto* at = first_in(subnet.family, node.addresses); at != nullptr && site.mesh) {
        auto& s = out.try_emplace(*at, bgp_session{*at, site.asn, name, false}).first->second;
        s.expected |= node.lives;
        s.accepted.insert(subnet);
      }
    }
  std::erase_if(out, [&](const auto& one) {
    const auto* own = first_in(one.first.family, self.addresses);
    return own == nullptr || *own == one.first;
  });
  return out;
}

/// Every static route of the main tables is announced, and none reaches the kernel. `links` has the
/// machine's links, on which next hops are looked for. No protocol touches the kernel's main table:
/// it would delete the routes of any other BIRD there.
std::string family_section(ip_family family, const std::vector<ip_range>& announced) {
  const auto n = digit_of(family);
  auto out = "\nipv" + n + " table links" + n + ";\n";
  out += "protocol direct direct" + n + " { ipv" + n + " { table links" + n + "; }; }\n";
  out += "protocol static announced" + n + " {\n  ipv" + n + ";\n";
  for (const auto& network : announced)
    if (network.family == family)
      out += "  route " + network.cidr() + " blackhole;\n";
  out +=
    "}\nprotocol kernel kernel" + n + " {\n  kernel table " + std::to_string(bgp_table) + ";\n";
  out += "  persist; graceful restart on; scan time 10;\n";
  return out + "  ipv" + n
         + " { import none; export where source = RTS_BGP && dest != RTD_UNREACHABLE; };\n}\n";
}

std::string session_section(const bgp_site& site, const bgp_password& password, const ip_range& own,
                            const bgp_session& s) {
  const bool is_router = s.node.empty();
  auto end = [](const ip_range& address, std::uint16_t port, std::uint32_t asn) {
    return address.text() + " port " + std::to_string(port) + " as " + std::to_string(asn) + ";\n";
  };
  auto out = "\nprotocol bgp " + protocol_name(s) + " {\n";
  out += "  local " + end(own, site.port, site.asn);
  out += "  neighbor " + end(s.address, is_router ? routers_port : site.port, s.asn);
  if (is_router)
    out += "  allow local as;\n"; // the other nodes are in this node's system
  if (is_router && !password.text().empty())
    out += "  password \"" + password.text() + "\";\n";
  out += "  multihop; hold time 90; connect delay time 1; connect retry time 5;"
         " error wait time 1, 10;\n  graceful restart on; graceful restart time "
         + std::to_string(is_router ? kept_by_routers : kept_by_nodes) + ";\n";
  const auto n = digit_of(own.family);
  out += "  ipv" + n + " {\n    igp table links" + n + "; next hop self;\n";
  out += "    export where source = RTS_STATIC;\n    import ";
  const char* before = "where net ~ [\n      ";
  for (const auto& network : s.accepted)
    out += std::exchange(before, ",\n      ") + network.cidr();
  return out + (s.accepted.empty() ? "none" : " ]") + ";\n  };\n}\n";
}

} // namespace

result<bgp_site> read_bgp_site(const bgp_options& options) {
  OR_RETURN(auto ranges, read_pod_ranges(options.pod_ranges));
  bgp_site out{std::move(ranges), options.asn, options.mesh, {}, options.port};
  if (!is_asn(out.asn))
    return bad_setting("bgpASN: " + std::to_string(out.asn) + " is reserved; " + asn_advice);
  if (out.port == 0)
    return bad_setting("bgpPort: 0 is no port; BGP's own is 179");
  std::vector<ip_range> routers;
  for (const auto& [text, number] : options.routers) {
    const auto what = "bgpPeers: '" + printable_line(text + '=' + number) + "' ";
    const auto address = machine_address(text);
    if (!address)
      return bad_setting(what
                         + "has no router's address; write ADDRESS=ASN, with an IP address "
                           "that is not loopback, link-local or multicast");
    std::uint32_t asn = 0;
    const auto* last = number.data() + number.size();
    if (const auto read = std::from_chars(number.data(), last, asn);
        read.ptr != last || !is_asn(asn))
      return bad_setting(what + "has no usable ASN; " + asn_advice);
    if (first_in(address->family, out.pod_ranges) == nullptr)
      return bad_setting(what + "is " + std::string{name_of(address->family)}
                         + ", and the pods are not; give the router's address in the pods' family");
    if (!out.routers.emplace(*address, asn).second)
      return bad_setting(what + "names a router a second time; remove one of them");
    routers.push_back(*address);
  }
  for (const auto& range : out.pod_ranges)
    if (!out.mesh && first_in(range.family, routers) == nullptr)
      return bad_setting("bgpMesh is off and bgpPeers has no " + std::string{name_of(range.family)}
                         + " router, so nobody would learn this node's part of " + range.cidr()
                         + "; add one, or turn bgpMesh on");
  return out;
}

result<bgp_password> bgp_password::read(std::string content) {
  content.erase(content.find_last_not_of("\r\n") + 1);
  auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (content.empty() || content.size() > 80 || !std::ranges::all_of(content, is_plain))
    return bad_setting("the password must be one line of 1 to 80 printable ASCII characters, "
                       "without \" and \\");
  bgp_password out;
  out.text_ = std::move(content);
  return out;
}

bgp_plan plan_bgp(const bgp_site& site, const bgp_password& password, const roster& nodes) {
  bgp_plan out;
  const auto& self = nodes.self();
  for (const auto& subnet : self.subnets)
    if (first_in(subnet.family, self.addresses) == nullptr)
      out.unannounced.push_back(subnet);
  if (self.addresses.empty())
    return out;
  out.config = "# Written by troupe, which replaces it.\nrouter id " + router_id(self)
               + ";\n"
                 "log syslog name \"troupe-bird\" { remote, warning, error, auth, fatal, bug };\n"
                 "graceful restart wait "
               + std::to_string(recovery_wait) + ";\nprotocol device { }\n";
  for (const auto& range : site.pod_ranges)
    out.config += family_section(range.family, self.subnets);
  for (auto& [address, session] : sessions_of(site, nodes)) {
    out.config +=
      session_section(site, password, *first_in(address.family, self.addresses), session);
    auto name = protocol_name(session);
    out.sessions.emplace(std::move(name), std::move(session));
  }
  return out;
}

} // namespace troupe::netd
