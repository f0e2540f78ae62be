#include "netd/proxy/iptables/frame.hpp"

#include "netd/proxy/iptables/tree.hpp"

namespace troupe::netd::iptables {
namespace {

std::string jump_to(const char* chain) { return std::string{"-j "} + chain; }

/// Each of the ranges returns, and then come `others`.
rule_list except(const std::vector<std::string>& ranges, const std::string& if_also,
                 const rule_list& others) {
  rule_list out;
  for (const auto& one : ranges)
    out.push_back(range_match("-d", one) + if_also + "-j RETURN");
  out.insert(out.end(), others.begin(), others.end());
  return out;
}

std::string no_pod(const proxy_options& o) { return "! -i " + o.bridge + ' '; }

void write_dispatch(chain_table& to, const proxy_options& o) {
  const auto at_node = range_match("! -d", o.family == ip_family::v4 ? "127.0.0.0/8" : "::1")
                       + "-m addrtype --dst-type LOCAL ";
  to.set(dispatch_chain,
         {range_match("! -s", o.cluster_cidr) + "-m addrtype ! --src-type LOCAL -j TROUPE_OUTSIDE",
          "-j TROUPE_BY_ADDRESS", at_node + jump_to(door_chains[1])});
  to.set("TROUPE_OUTSIDE", {jump_to(door_chains[2]), at_node + jump_to(door_chains[3])});
  to.set("TROUPE_BY_ADDRESS", except(o.ceded, no_pod(o), {jump_to(door_chains[0])}));
}

void write_masquerading(chain_table& nat, const proxy_options& o) {
  const auto from_pods = range_match("-s", o.cluster_cidr);
  nat.set("TROUPE_MASQUERADE", {"-m conntrack --ctstate DNAT -j TROUPE_TRANSLATED",
                                from_pods + "-m addrtype ! --src-type LOCAL -j TROUPE_FROM_PODS"});
  rule_list translated{std::string{"-m mark --mark "} + masquerade_mark + " -j MASQUERADE",
                       range_match("! -s", o.cluster_cidr) + "-m conntrack "
                         + range_match("--ctorigdst", o.service_cidr) + "-j MASQUERADE"};
  if (o.bridge_passes_by)
    translated.push_back(from_pods + "-o " + o.bridge + " -j MASQUERADE");
  translated.push_back(jump_to(hairpin_chain));
  nat.set("TROUPE_TRANSLATED", std::move(translated));
  auto exempt = o.no_masquerade;
  exempt.insert(exempt.begin(), o.cluster_cidr);
  nat.set("TROUPE_FROM_PODS", except(exempt, {}, {"-j MASQUERADE"}));
}

void write_refusals(chain_table& filter, const proxy_options& o) {
  auto rules = except(
    o.ceded, no_pod(o),
    {range_match("-d", o.service_cidr) + "-m addrtype ! --dst-type LOCAL -j TROUPE_NO_SERVICE"});
  rules.insert(rules.begin(), "-m conntrack ! --ctstate DNAT " + jump_to(dispatch_chain));
  filter.set("TROUPE_REFUSE", std::move(rules));
  filter.set("TROUPE_NO_SERVICE", except(o.spared, {}, {jump_to(refusal_chain)}));
  filter.set(refusal_chain,
             {"-m conntrack --ctstate INVALID -j DROP", // a reset would end its connection
              "-p tcp -j REJECT --reject-with tcp-reset",
              o.family == ip_family::v4
                ? "! -p icmp -j REJECT --reject-with icmp-port-unreachable"
                : "! -p ipv6-icmp -j REJECT --reject-with icmp6-port-unreachable",
              "-j DROP"});
}

} // namespace

chain_table nat_table() {
  return {"nat",
          {"PREROUTING " + jump_to(dispatch_chain), "OUTPUT " + jump_to(dispatch_chain),
           "POSTROUTING -j TROUPE_MASQUERADE"}};
}

chain_table filter_table() {
  // Neighbour discovery is neither: it is not tracked.
  const std::string rule = " -m conntrack --ctstate INVALID,NEW -j TROUPE_REFUSE";
  return {"filter", {"INPUT" + rule, "FORWARD" + rule, "OUTPUT" + rule}};
}

void write_frame(chain_table& nat, chain_table& filter, const proxy_options& o) {
  write_dispatch(nat, o);
  write_dispatch(filter, o);
  write_masquerading(nat, o);
  write_refusals(filter, o);
}

} // namespace troupe::netd::iptables
