#include "netd/proxy/userspace/rules.hpp"

#include "netd/model/stand_in.hpp"
#include "netd/proxy/nftables/rules.hpp"

namespace troupe::netd::userspace {

std::string rules::script(const proxy_options& o) const {
  const auto& d = dialect_of(o);
  const auto pods = ip_range::parse(o.cluster_cidr).value_or(ip_range{});
  const auto shadow = shadow_of(pods);
  ip_range differing{pods.family, {}, width_of(pods.family)};
  differing.base.front() = pods.base.front() ^ shadow.base.front();
  const auto to_proxy = " dnat " + d.ip + " to " + with_port(shadow.address(), port);
  frame_text frame;
  frame.chain("detour", {"meta l4proto tcp" + to_proxy, "meta l4proto udp" + to_proxy});
  frame.chain("mdetour", {"meta mark set meta mark or 0x4000", "goto detour"}); // for the firewall
  // The proxy's connections for a pod: they get its address where its own packets would keep it.
  frame.chain("userspace", {d.destination + " != @exempt fib daddr type != local masquerade",
                            o.bridge_passes_by ? "oifname \"" + o.bridge + "\" masquerade" : "",
                            "snat " + d.ip + " to " + d.source + " ^ " + differing.text()});
  const auto table = table_of(o);
  const auto is_own = " meta mark " + std::to_string(own_mark) + ' ';
  const auto first_in = "insert rule " + table;
  auto out = "table " + table + " {\n" + frame.text + "}\n";
  out += first_in + " output" + is_own + "return\n";
  out += first_in + " postrouting" + is_own + d.source + ' ' + shadow.cidr() + " goto userspace\n";
  return out;
}

std::optional<detour::turn> rules::serve(const request& now) {
  if (now.to.for_outside || now.over == protocol::sctp)
    return std::nullopt;
  if (now.service == stand_in::key) {
    ways.put(now.over, {now.to.address, now.to.port, {}}, 0);
    return std::nullopt;
  }
  ways.put(now.over, now.to, now.sticky_seconds);
  if (now.to.endpoints.empty())
    return std::nullopt;
  return turn{now.to.masquerade ? "mdetour" : "detour"};
}

} // namespace troupe::netd::userspace
