#include "actors/main/up/layout.hpp"

#include "config/settings/families.hpp"

#include <algorithm>
#include <cstdio>

namespace troupe::up {
namespace {

constexpr std::uint16_t kubelet_port = 10250;

/// FNV-1a: the same on every machine and in every version.
std::uint32_t hash_of(std::string_view text) {
  std::uint32_t h = 2166136261U;
  for (unsigned char c : text)
    h = (h ^ c) * 16777619U;
  return h;
}

/// Addresses: the fabric's first is the bridge's, masters and nodes follow in blocks of 256.
struct fabric {
  ip_range four;
  std::optional<ip_range> six{}; // in namespaces, if pods have IPv6
  bool six_first = false;        // the processes go by it

  static std::string in(const ip_range& range, std::size_t block, std::size_t number) {
    return range.address(block * 256 + number);
  }
  static std::string cidr(const ip_range& range, std::size_t block, std::size_t number) {
    return in(range, block, number) + "/" + std::to_string(range.bits);
  }
};

/// fd00:222:ade::/64 of 10.222.0.0/16: clusters with different fabrics differ in both families.
ip_range six_beside(const ip_range& four) {
  ip_range out{.family = ip_family::v6, .base = {0xfd, 0x00, 0x02, 0x22}, .bits = 64};
  std::copy_n(four.base.begin(), 4, out.base.begin() + 4);
  return out;
}

result<fabric> fabric_of(const settings::up& wanted, const surroundings& here,
                         const std::string& dir) {
  if (!here.namespaces) // all of 127/8 answers on the loopback device; each cluster takes a /16
    return fabric{
      .four = {.base = {127, static_cast<std::uint8_t>(1 + hash_of(dir) % 250)}, .bits = 16}};
  const auto four = ip_range::parse(wanted.fabric_cidr);
  if (!four || four->family != ip_family::v4 || four->bits < 8 || four->bits > 21)
    return failure{
      .reason = reason::invalid,
      .message = "read fabricCIDR '" + wanted.fabric_cidr
                 + "': not an IPv4 range with a prefix of 8 to 21; use for example 10.222.0.0/16"};
  const auto& net = wanted.master.net;
  fabric out{.four = *four, .six_first = family_of(net.pod_cidr) == ip_family::v6};
  if (settings::has_family(net, ip_family::v6))
    out.six = six_beside(*four);
  for (const auto& text :
       {net.service_cidr, net.pod_cidr, net.second_service_cidr, net.second_pod_cidr})
    if (const auto range = ip_range::parse(text);
        range && (four->overlaps(*range) || (out.six && out.six->overlaps(*range))))
      return failure{.reason = reason::invalid,
                     .message = "lay out the cluster: fabricCIDR " + wanted.fabric_cidr
                                + (out.six ? " with " + out.six->cidr() : "") + " overlaps " + text
                                + ", which is for services or pods; use for example 10.222.0.0/16"};
  return out;
}

std::string short_name(up::kind kind, std::size_t number) {
  return (kind == up::kind::master ? "m" : "n") + std::to_string(number);
}

/// The command that first makes the fresh namespaces a machine, then becomes the process.
std::vector<std::string> command_of(const layout& l, const surroundings& here,
                                    const process_plan& p) {
  std::vector<std::string> own = {here.program, p.kind == up::kind::master ? "master" : "node",
                                  "--config", l.config_file(p.name)};
  if (!p.apart.process)
    return own;
  std::vector<std::string> out = {here.program,         "enter", "--machine", "--machine-dir",
                                  l.dir + "/" + p.name, "--"};
  out.insert(out.end(), own.begin(), own.end());
  return out;
}

process_plan place(const layout& l, const surroundings& here, const fabric& f, up::kind kind,
                   std::size_t number) {
  bool master = kind == up::kind::master;
  const std::size_t block = master ? 1 : 2;
  process_plan p{.kind = kind,
                 .name = (master ? "master-" : "node-") + std::to_string(number),
                 .address = fabric::in(f.six_first ? *f.six : f.four, block, number),
                 .port = 0,
                 .log = {},
                 .cgroup = {},
                 .command = {},
                 .apart = {}};
  p.log = l.dir + "/" + p.name + "/log";
  if (here.namespaces)
    p.apart = {.network = true,
               .mount = !master,
               .process = !master,
               .bridge = l.bridge,
               .veth = l.bridge.substr(0, 9) + "-" + short_name(kind, number),
               .cidr = fabric::cidr(f.four, block, number),
               .gateway = fabric::in(f.four, 0, 1),
               .second_cidr = f.six ? fabric::cidr(*f.six, block, number) : "",
               .second_gateway = f.six ? fabric::in(*f.six, 0, 1) : ""};
  p.command = command_of(l, here, p);
  return p;
}

void add_masters(layout& l, const settings::up& wanted, const surroundings& here, const fabric& f) {
  std::vector<settings::peer> peers;
  for (std::size_t i = 1; i <= wanted.masters; ++i) {
    auto p = place(l, here, f, up::kind::master, i);
    auto s = wanted.master;
    s.name = p.name;
    s.cluster = wanted.cluster;
    s.data_dir = l.dir + "/" + p.name;
    s.pki_dir = l.pki_dir(p.name);
    s.bind_address = s.advertise_address = p.address;
    s.public_endpoint = "127.0.0.1:" + std::to_string(l.api_port);
    p.port = s.api_port;
    peers.push_back({.name = p.name, .address = with_port(p.address, s.link_port)});
    l.certificates.masters.push_back(
      {.name = p.name, .dns = {p.name}, .ips = {p.address, "127.0.0.1"}});
    l.masters.push_back(std::move(s));
    l.processes.push_back(std::move(p));
  }
  for (auto& m : l.masters)
    m.masters = peers;
}

void add_nodes(layout& l, const settings::up& wanted, const surroundings& here, const fabric& f) {
  for (std::size_t i = 1; i <= wanted.nodes; ++i) {
    auto p = place(l, here, f, up::kind::node, i);
    auto s = wanted.node;
    s.name = p.name;
    s.cluster = wanted.cluster;
    s.data_dir = l.dir + "/" + p.name;
    s.pki_dir = l.pki_dir(p.name);
    s.address = s.bind_address = p.address;
    s.second_address.clear(); // it finds that on its interface
    s.port = kubelet_port;
    s.masters = l.masters.front().masters;
    s.api_endpoint = with_port(l.masters.front().advertise_address, l.masters.front().api_port);
    s.net = l.masters.front().net;
    if (!here.namespaces)
      s.runtime = settings::runtime_kind::simulated; // real containers need root
    if (s.runtime == settings::runtime_kind::containerd)
      p.cgroup = s.cgroup_root = "/troupe/" + l.bridge + "/" + p.name;
    p.port = s.port;
    l.certificates.nodes.push_back({.name = p.name, .dns = {p.name}, .ips = {p.address}});
    l.nodes.push_back(std::move(s));
    l.processes.push_back(std::move(p));
  }
}

void add_balancers(layout& l, const settings::up& wanted, const surroundings& here) {
  for (std::size_t i = 1; i <= wanted.balancers; ++i) {
    process_plan p{.kind = up::kind::balancer,
                   .name = "balancer-" + std::to_string(i),
                   .address = "127.0.0.1",
                   .port = l.api_port,
                   .log = {},
                   .cgroup = {},
                   .command = {here.program, "balancer", "--listen",
                               "127.0.0.1:" + std::to_string(l.api_port), "--ca",
                               l.dir + "/pki/ca.crt"},
                   .apart = {}};
    p.log = l.dir + "/" + p.name + "/log";
    for (const auto& m : l.masters) {
      p.command.emplace_back("--backend");
      p.command.push_back(with_port(m.advertise_address, m.api_port));
    }
    l.processes.push_back(std::move(p));
  }
}

} // namespace

const process_plan* layout::find(std::string_view name) const {
  auto found = std::find_if(processes.begin(), processes.end(),
                            [&](const process_plan& p) { return p.name == name; });
  return found == processes.end() ? nullptr : &*found;
}

std::string bridge_name(const std::string& dir) {
  char text[16];
  std::snprintf(text, sizeof(text), "tr%08x", hash_of(dir));
  return text;
}

result<layout> plan(const settings::up& wanted, const surroundings& here) {
  if (wanted.masters > 250 || wanted.nodes > 1500)
    return failure{.reason = reason::invalid,
                   .message =
                     "plan the cluster: at most 250 masters and 1500 nodes on one machine"};
  OR_RETURN(auto f, fabric_of(wanted, here, wanted.data_dir));
  layout l{.dir = wanted.data_dir,
           .namespaces = here.namespaces,
           .api_port = here.api_port,
           .masters = {},
           .nodes = {},
           .certificates = {}};
  if (here.namespaces) {
    l.bridge = bridge_name(wanted.data_dir);
    l.bridge_cidr = fabric::cidr(f.four, 0, 1);
    l.second_bridge_cidr = f.six ? fabric::cidr(*f.six, 0, 1) : "";
  }
  add_masters(l, wanted, here, f);
  add_nodes(l, wanted, here, f);
  add_balancers(l, wanted, here);
  l.certificates.api_ips = {"127.0.0.1", settings::first_service_address(l.masters.front().net)};
  l.certificates.api_dns = {"localhost"};
  l.certificates.dns_domain = l.masters.front().net.dns_domain;
  return l;
}

} // namespace troupe::up
