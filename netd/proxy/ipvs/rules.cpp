#include "netd/proxy/ipvs/rules.hpp"

#include "netd/model/stand_in.hpp"
#include "netd/proxy/nftables/rules.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>

namespace troupe::netd::ipvs {
namespace {

/// As nft lists it.
std::string mark_text(std::uint32_t mark) {
  std::array<char, 16> out{};
  std::snprintf(out.data(), out.size(), "0x%08x", mark);
  return out.data();
}

std::string marks_of(const door& d) { return std::string{d.prefix} + "marks"; }
std::string chain_of(const door& d, bool masquerade) {
  return std::string{masquerade ? "m" : ""} + d.prefix + "_ipvs";
}

} // namespace

// Label 84: the connection is IPVS'. Label 85: its way masquerades.
std::string rules::script(const proxy_options& o) const {
  const auto& d = dialect_of(o);
  const auto marked = "meta mark & " + mark_text(own_mask) + " == " + mark_text(own_mark);
  const auto mark_again = "ct direction original ct label 84 meta mark set " + mark_text(own_mark);
  frame_text frame;
  // A translation that changes nothing, so that no later rule gives the packet to a host port.
  frame.chain("detour", {"ct label set 84", "dnat " + d.ip + " to " + d.destination + ';'});
  for (const auto& in : doors) {
    frame.declare("map " + marks_of(in), (in.by_address ? d.address_type + " . " : "")
                                           + "inet_proto . inet_service : mark");
    frame.chain(chain_of(in, false), {"meta mark set " + (in.by_address ? d.by_address : d.by_port)
                                        + " map @" + marks_of(in),
                                      "goto detour"});
    frame.chain(chain_of(in, true), {"ct label set 85", "goto " + chain_of(in, false)});
  }
  // IPVS knows its connections, but their packets must come to it.
  frame.chain("ipvs", {"type filter hook prerouting priority -110;", mark_again});
  frame.chain("ipvs_output", {"type filter hook output priority -110;", mark_again});
  // After IPVS and the firewalls. What IPVS has not taken must reach no program of this machine.
  frame.chain("ipvs_passed", {"meta mark set 0", "fib daddr type != local goto refusal"});
  frame.chain("ipvs_input", {"type filter hook input priority 200;", marked + " goto ipvs_passed"});
  // The change has the packet routed again: IPVS does not do that for an endpoint on this machine.
  frame.chain("ipvs_route", {"type route hook output priority 200;", marked + " meta mark set 0"});
  const auto table = table_of(o);
  auto out = "table " + table + " {\n" + frame.text + "}\n";
  const auto rule = [&](const char* verb, const std::string& text) {
    out += verb + (" rule " + table) + ' ' + text + '\n';
  };
  // These connections lack the status `dnat`, by which the table knows the others.
  rule("insert", "input ct label 84 return");
  rule("insert",
       "filter_output ct label 84 " + d.destination + " != " + o.service_cidr + " return");
  rule("add", "postrouting ct label 85 masquerade");
  rule("add", "postrouting ct label 84 jump translated");
  return out;
}

std::optional<detour::turn> rules::serve(const request& now) {
  const auto& in = door_of(now.to);
  const bool takes = now.sticky_seconds == 0 && now.service != stand_in::key
                     && (family_ == ip_family::v4 || now.over != protocol::udp)
                     && !now.to.endpoints.contains({now.to.address, now.to.port});
  const auto mark =
    wanted.put(marks_of(in) + ' ' + now.key, now.over, takes ? now.to.endpoints : endpoint_set{});
  if (mark == 0)
    return std::nullopt;
  return turn{chain_of(in, now.to.masquerade), marks_of(in), mark_text(mark)};
}

std::vector<std::string> rules::maps() {
  std::vector<std::string> out;
  out.reserve(doors.size());
  for (const auto& in : doors)
    out.push_back(marks_of(in));
  return out;
}

void rules::inherit(const std::string& map, const std::map<std::string, std::string>& elements) {
  const auto within = map + ' ';
  for (const auto& [key, value] : elements)
    wanted.inherit(within + key,
                   static_cast<std::uint32_t>(std::strtoul(value.c_str(), nullptr, 16)));
}

} // namespace troupe::netd::ipvs
