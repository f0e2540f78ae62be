#include "config/base/random.hpp"
#include "netd/host/command.hpp"
#include "netd/podnet/bgp/bird.hpp"
#include "netd/podnet/bgp/sessions.hpp"

#include <doctest/doctest.h>

namespace troupe::netd {
namespace {

bgp_options dual_options() {
  return {.folder = {},
          .pod_ranges = {"10.244.0.0/16", "fd44::/48"},
          .routers = {{"10.99.0.254", "65000"}}};
}

const carried_node bgp_self{{"10.99.0.1", "fd99::1"}, {"10.244.1.0/24", "fd44:0:0:1::/64"}};

bgp_plan planned(const bgp_options& o, const carried_changes& changes,
                 const bgp_password& password = {}) {
  const auto site = read_bgp_site(o).value();
  roster nodes{site.pod_ranges};
  nodes.apply(changes);
  return plan_bgp(site, password, nodes);
}

std::string accepted_in(const bgp_plan& plan) {
  std::string out;
  for (const auto& [name, session] : plan.sessions) {
    out += name + ':';
    for (const auto& network : session.accepted)
      out += ' ' + network.cidr();
    out += '\n';
  }
  return out;
}

TEST_CASE("bgp plan: a wrong setting is refused by its name") {
  using routers = std::map<std::string, std::string>;
  auto refusal = [](const bgp_options& o) {
    const auto site = read_bgp_site(o);
    return site ? std::string{} : site.error().message;
  };
  for (const auto& wrong : std::vector<routers>{{{"router.example", "1"}},
                                                {{"10.0.0.1; }\n", "1"}},
                                                {{"10.0.0.0/8", "1"}},
                                                {{"fe80::1", "1"}},
                                                {{"::ffff:10.0.0.1", "1"}},
                                                {{"0.0.0.0", "1"}},
                                                {{"10.0.0.1", ""}},
                                                {{"10.0.0.1", "0"}},
                                                {{"10.0.0.1", "-1"}},
                                                {{"10.0.0.1", "1; password"}},
                                                {{"10.0.0.1", "4294967296"}},
                                                {{"fd99::9", "1"}, {"fd99:0::9", "2"}}}) {
    auto o = dual_options();
    o.routers = wrong;
    INFO(wrong.begin()->first, "=", wrong.begin()->second);
    CHECK(refusal(o).starts_with("bgpPeers: "));
    CHECK(refusal(o).find('\n') == std::string::npos);
  }
  auto o = dual_options();
  CHECK(refusal(o).empty());
  o.mesh = false;
  CHECK(refusal(o).starts_with("bgpMesh is off and bgpPeers has no IPv6 router"));
  o.pod_ranges = {"fd44::/48"};
  CHECK(refusal(o).find("is IPv4, and the pods are not") != std::string::npos);
  o.asn = 23456;
  CHECK(refusal(o).starts_with("bgpASN: "));
  o.pod_ranges = {"0.0.0.0/0"};
  CHECK(refusal(o).starts_with("the pod range"));
}

TEST_CASE("bgp plan: a password is plain text, and only routers get it") {
  for (const auto& wrong : std::vector<std::string>{"", "\n", "a\"b", "a\\", "a\nb", "\xc3\xa4",
                                                    std::string{"a\0b", 3}, std::string(81, 'a')})
    CHECK_FALSE(bgp_password::read(wrong));
  const auto config =
    planned(dual_options(),
            {.self = bgp_self, .nodes = {{"b", {{{"10.99.0.2"}, {"10.244.2.0/24"}}}}}},
            bgp_password::read("a; #b\r\n").value())
      .config;
  CHECK(config.find("password \"a; #b\";") == config.rfind("password"));
  CHECK(config.find("password") > config.find("protocol bgp router_"));
}

TEST_CASE("bgp plan: a session accepts only subnets that are other nodes' and no machine's") {
  const carried_changes changes{
    .self = bgp_self,
    .nodes = {{"both", {{{"10.99.0.2", "fd99::2"}, {"10.244.2.0/24", "fd44:0:0:2::/64"}}}},
              {"twin", {{{"10.99.0.2"}, {"10.244.3.0/24"}}}},
              {"default", {{{"10.99.0.4"}, {"0.0.0.0/0"}}}},
              {"outside", {{{"10.99.0.5"}, {"10.99.0.0/24"}}}},
              {"ours", {{{"10.99.0.6"}, {"10.244.1.128/25"}}}},
              {"machines", {{{"10.244.7.7"}, {"10.244.7.0/24"}}}},
              {"\"}; text", {{{"10.99.0.8;"}, {"10.244.8.0/24"}}}}}};
  auto o = dual_options();
  const auto plan = planned(o, changes);
  const std::string router = "router_10_99_0_254: 10.244.2.0/24 10.244.3.0/24 10.244.8.0/24\n";
  CHECK(accepted_in(plan)
        == "node_10_99_0_2: 10.244.2.0/24 10.244.3.0/24\nnode_fd99__2: fd44:0:0:2::/64\n" + router);
  CHECK(plan.config.find("text") == std::string::npos);
  o.mesh = false;
  o.pod_ranges.pop_back();
  CHECK(accepted_in(planned(o, changes)) == router);
  CHECK(planned(o, {}).config.empty());
}

TEST_CASE("bgp plan: BIRD reads what is planned for any nodes, and for 5,000") {
  if (!check_bird("bird")) {
    MESSAGE("skipped: needs BIRD 2");
    return;
  }
  random_source random{3};
  auto o = dual_options();
  o.pod_ranges[0] = "10.128.0.0/9";
  o.routers["fd99::ffff:1"] = "4294967294";
  auto node = [&](std::uint64_t n) {
    auto some = [&](const char* v4, const char* v6, int v4_bits, int v6_bits) {
      std::vector<std::string> out;
      if (random.chance(3, 4))
        out.push_back(ip_range::parse(v4)->part(n, v4_bits)->text());
      if (out.empty() || random.chance(3, 4))
        out.push_back(ip_range::parse(v6)->part(n, v6_bits)->text());
      return out;
    };
    return carried_node{some("10.98.0.0/16", "fd99:1111:2222:3333:4444:5555:6666::/112", 32, 128),
                        some("10.128.0.0/9", "fd44::/48", 24, 64)};
  };
  for (std::uint64_t round = 0; round <= 12; ++round) {
    carried_changes changes{.self = node(1)};
    for (std::uint64_t n = 0; n < (round == 12 ? 5000 : round); ++n)
      changes.nodes[std::to_string(n)] = node(n + 2);
    const auto plan = planned(o, changes, bgp_password::read("/* '#{ $x").value());
    const auto parsed = host::output_of({"bird", "-p", "-c", "/dev/stdin"}, plan.config);
    INFO(round, ": ", (parsed ? "" : parsed.error().message));
    CHECK(parsed);
  }
}

TEST_CASE("bgp sessions: one that stays down is a finding, with the fix for its error") {
  const auto states = read_sessions(
    "Name       Proto      Table      State  Since         Info\n"
    "kernel4    Kernel     master4    up     20:14:06.537  \n"
    " node_10_99_0_2 BGP   ---        up     20:14:06.537  Established   \n"
    " node_10_99_0_3 BGP   ---        start  2026-01-02    Active        Socket: Connection "
    "refused\n"
    " node_10_99_0_5 BGP   ---        down   20:14:06.537  Error: No listening socket\n"
    " router_10_99_0_254 BGP ---      start  20:14:06.537  Idle          Received: Bad peer "
    "AS\n\n");
  CHECK(states
        == session_states{{"node_10_99_0_2", {true}},
                          {"node_10_99_0_3", {false, false, "Socket: Connection refused"}},
                          {"node_10_99_0_5", {false, true, "Error: No listening socket"}},
                          {"router_10_99_0_254", {false, false, "Received: Bad peer AS"}}});
  carried_changes changes{.self = {{"10.99.0.1"}, bgp_self.pod_cidrs}};
  for (const std::string n : {"2", "3", "4", "5"})
    changes.nodes["n" + n] = {{"10.99.0." + n}, {"10.244." + n + ".0/24"}, n != "4"};
  const auto site = read_bgp_site(dual_options()).value();
  const auto plan = planned(dual_options(), changes);
  session_watch watch;
  auto found = [&](const session_states& now, duration when) {
    std::string out;
    for (const auto& f : watch.judge(site, plan, now, when, 30s))
      out += f.found + '\n';
    return out;
  };
  const std::string no_address =
    "this node cannot announce fd44:0:0:1::/64: it has no IPv6 address\n";
  CHECK(found(states, 100s) == no_address);
  CHECK(found(states, 129s) == no_address);
  CHECK(
    found(states, 130s)
    == "no BGP session with the node n3 (10.99.0.3)\n"
       "no BGP session with the node n5 (10.99.0.5): BIRD cannot listen at TCP port 179\n"
       "no BGP session with the router 10.99.0.254: one side expects another autonomous system\n"
         + no_address);
  auto healed = states;
  for (auto& [name, state] : healed)
    state.established = true;
  CHECK(found(healed, 131s) == no_address);
  CHECK(found(states, 132s) == no_address);
}

} // namespace
} // namespace troupe::netd
