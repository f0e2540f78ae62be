#include "netd/firewall/firewall.hpp"
#include "netd/firewall/words.hpp"
#include "netd/host/command.hpp"
#include "netd/upkeep/removal.hpp"
#include "tests/support/source_dir.hpp"
#include "tests/unit/netd/podnet/spaces.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::firewall {
namespace {

const situation a_node{"10.244.0.0/16", "cbr0",  "10.244.0.2",   "10.244.1.2",
                       "192.0.2.11",    "eth0",  "192.0.2.0/24", {"192.0.2.12", "192.0.2.14/31"},
                       10053,           {10250}, {6443, 7443}};

std::string sample_of(const std::string& name) {
  return host::content_of(std::string{source_dir()} + "/tests/fuzz/corpus/firewalls/" + name);
}

TEST_CASE("firewall: what a chain of iptables does to pods, and where the jump belongs") {
  struct row {
    std::string rules;
    std::string verdict;
    std::size_t position = 0;
  };
  const std::string open = ":FORWARD ACCEPT\n";
  const std::string shut = ":FORWARD DROP\n";
  const row rows[] = {
    {open, "passes"},
    {shut, "unfit"},
    {shut + "-A FORWARD -i cbr+ -j ACCEPT\n-A FORWARD -d 10.0.0.0/8 -j ACCEPT", "perhaps", 2},
    {shut + "-A FORWARD -s 10.0.0.0/8 -j ACCEPT\n-A FORWARD -d 10.0.0.0/8 -j ACCEPT", "passes", 2},
    {shut + "-A FORWARD -m set --match-set x src -j ACCEPT", "perhaps", 1},
    {shut + "-A FORWARD -m comment --comment \"-j ACCEPT\" -j LOG\n-A FORWARD -i x -j DROP",
     "unfit"},
    {open + "-A FORWARD -s 203.0.113.9/32 -j DROP\n-A FORWARD -j REJECT --reject-with x", "unfit",
     1},
    {open + "-A FORWARD -s 10.0.0.0/8 -j DROP", "unfit"},
    {open + "-A FORWARD ! -s 192.0.2.0/24 -j DROP", "unfit"},
    {open + "-A FORWARD -m conntrack --ctstate INVALID -j DROP", "passes", 1},
    {open + "-A FORWARD -s 192.0.2.12/32 -j x\n-A x -j DROP", "aimed", 1},
    {open + "-A FORWARD -s 192.0.2.12/32 -j TROUPE_G0\n-A TROUPE_G0 -j DROP", "passes", 1},
    {shut + "-A FORWARD -s 192.0.2.12/32 -j TROUPE_G0\n-A TROUPE_G0 -j DROP", "unfit", 1},
    {open + "-A FORWARD -g x\n-A FORWARD -j DROP\n-A x -j RETURN\n-A x -j DROP", "passes", 2},
    {shut + "-A FORWARD -j x\n-A x -j x", "unfit", 1}};
  for (const auto& r : rows) {
    CAPTURE(r.rules);
    auto j =
      judge(read_iptables(dialect::iptables, r.rules), "FORWARD", needs_of(a_node), a_node.pods);
    std::string verdict = j.unfit ? "unfit" : !j.dropped.empty() ? "perhaps" : "passes";
    CHECK((j.aimed_at.empty() ? verdict : "aimed") == r.verdict);
    CHECK(j.position == r.position);
  }
}

TEST_CASE("firewall: the rules of ufw's user come before Troupe's, its log after them") {
  const auto ufw = read_iptables(dialect::iptables, sample_of("ufw"));
  auto j = judge(ufw, "INPUT", needs_of(a_node), a_node.pods);
  CHECK(ufw.chains.at("INPUT").rules.at(j.position).target == "ufw-after-logging-input");
  CHECK(commands_for(ufw, "INPUT", j.dropped)
          .starts_with("ufw allow in from 10.244.0.0/16 to any port 10053 proto udp; "));
  CHECK(judge(ufw, "OUTPUT", needs_of(a_node), a_node.pods).dropped.empty());
}

TEST_CASE("firewall: firewalld lets translated packets through, but no pod's") {
  const auto t = read_nftables(sample_of("firewalld")).at(0);
  auto j = judge(t, "filter_FORWARD", needs_of(a_node), a_node.pods);
  CHECK(j.unfit);
  CHECK(std::ranges::none_of(j.dropped, &need::translated));
}

TEST_CASE("firewall: names that would be more than names are not used") {
  CHECK(has_plain_names({.name = "inet my-filter"}));
  CHECK_FALSE(has_plain_names({.name = "inet a; flush ruleset"}));
}

TEST_CASE("firewall: an overlay's port is judged only while it is in use, and as untracked") {
  auto dropped = [](const std::string& rule, bool in_use) {
    auto s = a_node;
    s.carriers = {{"VXLAN", "udp", 8472, in_use}};
    const auto t = read_iptables(dialect::iptables, ":INPUT DROP\n" + rule);
    const auto j = judge(t, "INPUT", needs_of(s), s.pods);
    return std::ranges::count(j.dropped, "VXLAN from members", &need::of) == 1;
  };
  CHECK(dropped("", true));
  CHECK_FALSE(dropped("", false));
  CHECK_FALSE(dropped("-A INPUT -p udp --dport 8000:9000 -j ACCEPT", true));
  CHECK(dropped("-A INPUT -p udp --dport 8472 -m conntrack --ctstate NEW -j ACCEPT", true));
}

TEST_CASE("firewall: both IP families are opened, each once, and left as they were") {
  if (geteuid() != 0) {
    MESSAGE("skipped: needs root to make network namespaces");
    return;
  }
  situation six{"fd00::/48", "cbr0",       "fd00::2", "fd00:0:0:1::2", "fd99::11", "eth0",
                "fd99::/64", {"fd99::12"}, 10053,     {10250},         {10250}};
  six.carriers = {{"VXLAN", "udp", 8472}, {"BGP", "tcp", 179, true, {"fd99::1"}}};
  six.ipvs = true;
  spaces::space here;
  CHECK(spaces::within(here, [&]() -> result<void> {
    using spaces::expect;
    auto listed = [] { return host::output_of({"nft", "-s", "list ruleset"}).value(); };
    auto opens = [](const situation& s, std::size_t chains) {
      const auto found = tend(s, true);
      return found.size() == chains && std::ranges::all_of(found, [](const auto& f) {
               return f.reason == "FirewallOpened";
             });
    };
    CHECK_RETURN(
      host::output_of({"ip6tables-nft-restore"},
                      "*filter\n:INPUT DROP [0:0]\n-A FORWARD -s fd00::/8 -j DROP\nCOMMIT\n"));
    CHECK_RETURN(host::output_of(
      {"nft", "table inet f { chain a { type filter hook output priority 0; policy drop; }; }"}));
    const auto before = listed();
    CHECK_RETURN(expect(opens(a_node, 1) && opens(six, 3), "each opens its own"));
    const auto opened = listed();
    CHECK_RETURN(expect(opens(a_node, 0) && opens(six, 0) && listed() == opened, "once"));
    CHECK_RETURN(expect(opened.find("ip6 daddr fd99::1 tcp dport 179") != std::string::npos,
                        "also to the router"));
    CHECK_RETURN(expect(opened.find("ct label 84 accept") != std::string::npos, "and for IPVS"));
    CHECK_RETURN(remove_rules());
    return expect(listed() == before, "all is as before");
  }));
}

TEST_CASE("firewall: each kind is opened once, follows the members, and is left as it was") {
  if (geteuid() != 0) {
    MESSAGE("skipped: needs root to make network namespaces");
    return;
  }
  const std::string last =
    "*filter\n-A INPUT -j REJECT\n-A FORWARD -j DROP\n-A OUTPUT -j DROP\nCOMMIT\n";
  const std::pair<std::vector<std::string>, std::string> kinds[] = {
    {{"iptables-nft-restore"}, sample_of("ufw")},
    {{"iptables-nft-restore"}, last},
    {{"iptables-legacy-restore", "--wait"}, last},
    {{"nft", "-f", "-"},
     "table inet f { chain a { type filter hook input priority 0; policy drop; }\n"
     "chain b { type filter hook forward priority 0; ct state vmap { new : drop }; }\n}\n"}};
  for (const auto& kind : kinds) {
    CAPTURE(kind.first[0]);
    spaces::space here;
    CHECK(spaces::within(here, [&]() -> result<void> {
      using spaces::expect;
      auto listed = [] {
        return host::output_of({"sh", "-c", "nft -s list ruleset; iptables-legacy -w -S"}).value();
      };
      auto all_are = [](const checkup::findings& found, const std::string& reason) {
        for (const auto& one : found)
          if (one.reason != reason)
            fprintf(stderr, "%s: %s\n", one.reason.c_str(), one.found.c_str());
        return !found.empty()
               && std::ranges::all_of(found, [&](const auto& f) { return f.reason == reason; });
      };
      CHECK_RETURN(host::output_of(kind.first, kind.second));
      const auto before = listed();
      CHECK_RETURN(expect(all_are(tend(a_node, false), "FirewallDropsPods"), "it is reported"));
      CHECK_RETURN(expect(listed() == before, "and left alone"));
      CHECK_RETURN(expect(all_are(tend(a_node, true), "FirewallOpened"), "it is opened"));
      const auto opened = listed();
      CHECK_RETURN(expect(tend(a_node, true).empty() && listed() == opened, "once"));
      auto fewer = a_node;
      fewer.members.erase(fewer.members.begin());
      CHECK_RETURN(expect(tend(fewer, true).empty(), "a member that leaves is no news"));
      CHECK_RETURN(expect(listed().find("192.0.2.12") == std::string::npos, "and has no rule"));
      CHECK_RETURN(netd::remove_network({.results = "/nowhere", .data_dir = "/nowhere"}));
      return expect(listed() == before, "all is as before");
    }));
  }
}

} // namespace
} // namespace troupe::firewall
