#include "netd/podnet/guard_rules.hpp"

#include "netd/podnet/udp/overlay.hpp"
#include "netd/podnet/vxlan.hpp"

#include <map>
#include <sstream>

namespace troupe::netd {
namespace {

constexpr std::array guarded_modes{pod_mode::vxlan, pod_mode::udp};

std::string peer_set(pod_mode mode, ip_family of) {
  return "by_" + text(mode) + (of == ip_family::v4 ? "4" : "6");
}

const char* ip_word(const std::string& address) {
  return family_of(address) == ip_family::v4 ? " ip" : " ip6";
}

struct guard_chains {
  std::string prerouting;
  std::string input;
  std::string forward;
  std::string output;
  std::string postrouting;
  std::string sources;

  static void add(std::string& to, std::initializer_list<std::string_view> words) {
    for (const auto word : words)
      to += word;
    to += '\n';
  }

  void guard(const guard_frame& f, pod_mode mode) {
    const bool vxlan = mode == pod_mode::vxlan;
    const auto port = std::to_string(f.overlays.port_of(mode));
    const auto device = '"' + std::string{vxlan ? vxlan_device : udp_device} + '"';
    const auto bridge = '"' + f.bridge + '"';
    const auto no_pod =
      " iifname != { " + bridge + ", \"" + vxlan_device + "\", \"" + udp_device + "\" }";
    // Other VXLAN networks may share the port.
    const auto its =
      "udp dport " + port + (vxlan ? " @th,96,24 " + std::to_string(f.overlays.vxlan_id) : "");
    // The kernel's packet keeps the mark of the one inside. The other overlay owns its port.
    const auto own = vxlan ? " meta mark & 0x1000 != 0 meta mark set meta mark & 0xffffefff"
                           : " udp sport " + port;
    for (const auto& address : f.addresses) {
      const auto* ip = ip_word(address);
      const auto peers = '@' + peer_set(mode, family_of(address));
      add(prerouting, {its, no_pod, ip, " saddr ", peers, ip, " daddr ", address, " notrack"});
      add(input, {its, no_pod, ip, " saddr ", peers, ip, " daddr ", address, " accept"});
      add(output, {its, ip, " daddr ", peers, own, " notrack"});
      add(postrouting,
          {its, ip, " saddr ", address, ip, " daddr ", peers, " ct state != untracked drop"});
    }
    add(input, {its, " drop"});
    for (const auto& pods : f.pod_ranges) // a pod that forges a node's address
      add(forward, {its, " iifname ", bridge, ip_word(pods), " saddr != ", pods, " drop"});
    // The answer to any other address would go past the overlay, with a pod's as its source.
    for (const auto& pods : f.pod_ranges)
      add(sources, {"oifname ", device, ip_word(pods), " saddr != ", pods, " masquerade"});
    for (const char* side : {"iifname ", "oifname "})
      add(forward, {side, device, " tcp flags & syn == syn tcp option maxseg size set rt mtu"});
    if (vxlan)
      add(postrouting, {"oifname ", device, " meta mark set meta mark | 0x1000"});
  }
};

} // namespace

std::string guard_script(const guard_frame& frame) {
  const auto table = std::string{"table "} + guard_table;
  auto out = "add " + table + "\ndelete " + table + '\n' + table + " {\n";
  guard_chains all;
  for (const auto mode : guarded_modes) {
    out += "set " + peer_set(mode, ip_family::v4) + " { type ipv4_addr; }\n";
    out += "set " + peer_set(mode, ip_family::v6) + " { type ipv6_addr; }\n";
    if (frame.overlays.port_of(mode) != 0)
      all.guard(frame, mode);
  }
  auto chain = [&](const std::string& hook, const char* priority, const std::string& rules) {
    out += "chain " + hook + " {\ntype filter hook " + hook + " priority " + priority + ";\n"
           + rules + "}\n";
  };
  chain("prerouting", "-310", all.prerouting); // before connection tracking
  chain("input", "-10", all.input);
  chain("forward", "-10", all.forward);
  chain("output", "-310", all.output);
  chain("postrouting", "310", all.postrouting); // after masquerading
  // After the service proxy, which may give the packet a pod's address.
  out += "chain sources {\ntype nat hook postrouting priority 120;\n" + all.sources + "}\n";
  return out + "}\n";
}

std::string peers_script(const std::string& verb, const std::set<guarded_peer>& peers) {
  std::map<std::string, std::string> sets;
  for (const auto& [mode, address] : peers)
    sets[peer_set(mode, family_of(address))].append(address).append(", ");
  std::string out;
  for (const auto& [name, elements] : sets)
    guard_chains::add(out, {verb, " element ", guard_table, " ", name, " { ", elements, "}"});
  return out;
}

guard_listing read_guard(const std::string& listed) {
  guard_listing out;
  std::istringstream words{listed};
  auto mode = pod_mode::vxlan;
  for (std::string word; words >> word;) {
    if (word.starts_with("by_"))
      mode = word.starts_with("by_udp") ? pod_mode::udp : pod_mode::vxlan;
    if (word != "elements")
      out.rules.append(word).append(" ");
    else
      while (words >> word && word != "}")
        if (word != "=" && word != "{")
          out.peers.emplace(mode, word.substr(0, word.find(',')));
  }
  return out;
}

} // namespace troupe::netd
