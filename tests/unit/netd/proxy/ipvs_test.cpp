// What only IPVS does. The first cases need no IPVS in the kernel; tests/e2e/ipvs runs the
// others on a kernel that has it.
#include "netd/host/sysctl.hpp"
#include "netd/proxy/ipvs/director.hpp"
#include "tests/unit/netd/proxy/fake_ipvs.hpp"
#include "tests/unit/netd/proxy/site.hpp"

#include <list>

namespace troupe::netd {
namespace {

TEST_CASE("ipvs: a kernel without it is refused at the start, with the reason and the fix") {
  in_own_namespace([]() -> result<void> {
    // As on such a kernel, also where it is there.
    CHECK_RETURN(expect(unshare(CLONE_NEWNS) == 0, "a mount namespace"));
    CHECK_RETURN(shell("mount --make-rprivate /; mount -t tmpfs none /proc/sys/net/ipv4"));
    const auto opened = open_mode(ipvs_mode());
    CHECK_RETURN(expect(!opened && opened.error().reason == reason::invalid, "it is refused"));
    CHECK_RETURN(
      expect(opened.error().message
               == "proxyMode ipvs: this kernel has no IPVS, or the module ip_vs cannot be "
                  "loaded; install a kernel with CONFIG_IP_VS, or use proxyMode nftables",
             opened.error().message));
    return remove_all_proxies(tested_data_dir);
  });
}

result<std::unique_ptr<applier>> open_faked(ipvs::fake_tables& tables) {
  return ipvs::open_director(packets::sample_options(tested_family), "rr",
                             std::make_unique<ipvs::fake_kernel>(tables));
}

result<void> check_marked_packets() {
  CHECK_RETURN(make_node());
  const std::string routing = "for v in 4 6; do ip -$v rule; ip -$v route show table all type local"
                              " proto 84; done; nft list tables";
  OR_RETURN(const auto before, shell(routing));
  ipvs::fake_tables tables;
  OR_RETURN(auto director, open_faked(tables));
  auto route = web({{"10.244.1.2", 8080}}, 30080);
  director->put("default/web", {route});
  CHECK_RETURN(director->commit());
  CHECK_RETURN(shell(nftables_mode().harmless));
  CHECK_RETURN(director->verify());

  const auto marks = tables.all;
  tables.written = 0;
  OR_RETURN(director, open_faked(tables));
  auto earlier = web({});
  earlier.ways = {{ip("10.96.0.1"), 80, {}}};
  director->put("default/web", {earlier, route});
  CHECK_RETURN(director->commit());
  CHECK_RETURN(expect(tables.written == 0 && tables.all == marks, "a restart keeps the servers"));

  for (const auto* damage : {"ip -$v rule del priority 84", "ip -$v route flush table 21636"}) {
    CHECK_RETURN(shell((tested_family == ip_family::v4 ? "v=4; " : "v=6; ") + std::string{damage}));
    CHECK_RETURN(expect(!director->verify(), damage));
    CHECK_RETURN(director->commit());
    CHECK_RETURN(director->verify());
  }
  if (tested_family == ip_family::v4) {
    route.ways[0].endpoints.insert({"224.0.0.1", 80});
    director->put("default/web", {route});
    CHECK_RETURN(director->commit()); // though the kernel takes no such endpoint
    CHECK_RETURN(director->verify());
  }
  OR_RETURN(director, open_faked(tables));
  CHECK_RETURN(director->remove());
  OR_RETURN(const auto after, shell(routing));
  return expect(after == before && tables.all.empty() && !director->exists(), "left: " + after);
}

TEST_CASE("ipvs: the rules and routes are kept over a restart, restored, and removed") {
  in_both_families(check_marked_packets);
}

TEST_CASE("ipvs: marked packets come to its hook, and never to a program of the node") {
  in_both_families([]() -> result<void> {
    small_site site;
    CHECK_RETURN(site.make());
    for (const auto* strict : {"net/ipv4/conf/all/rp_filter", "net/ipv4/conf/all/src_valid_mark"})
      CHECK_RETURN(host::write_sysctl(strict, "1"));
    ipvs::fake_tables tables;
    OR_RETURN(auto director, open_faked(tables));
    director->put("default/web", {web({{"10.244.1.2", 8080}})});
    CHECK_RETURN(director->commit());
    CHECK_RETURN(
      shell("nft \"add table $ip t; add chain $ip t c { type filter hook input priority"
            " 99; }; add rule $ip t c meta mark "
            + std::to_string(tables.all.begin()->first) + " counter\""));
    for (const auto* from : {&site.pod, &site.world})
      CHECK_RETURN(
        inside(*from, [] { return expect_answer("10.96.0.20", 80, "refused", "no server"); }));
    OR_RETURN(const auto counted, shell("nft list chain $ip t c"));
    return expect(counted.find("packets 0") == std::string::npos
                    && counted.find("packets 1 ") == std::string::npos,
                  counted);
  });
}

void with_ipvs(const std::vector<std::string>& schedulers,
               const std::function<result<void>(const tested_mode&)>& body) {
  std::vector<run_in_namespace> all;
  for (const auto& scheduler : schedulers)
    for (const auto family : {ip_family::v4, ip_family::v6}) {
      auto mode = ipvs_mode();
      mode.choice.ipvs_scheduler = scheduler;
      const auto on_node = [&body, mode]() -> result<void> {
        CHECK_RETURN(make_node());
        return body(mode);
      };
      all.push_back({on_node, family, {mode}});
    }
  run_apart(all);
}

TEST_CASE("ipvs: each scheduler spreads as it should, and avoids an endpoint that drains") {
  with_ipvs({"rr", "lc", "dh", "sh", "sed", "nq"}, [](const tested_mode& mode) -> result<void> {
    OR_RETURN(auto table, open_mode(mode));
    const auto& by = mode.choice.ipvs_scheduler;
    const test_socket first, second;
    CHECK_RETURN(
      expect(first.serve("10.244.1.2", 8080) && second.serve("10.244.1.2", 8081), "bind"));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}, {"10.244.1.2", 8081}})})));
    std::list<test_socket> clients;
    std::array<int, 2> counts{};
    std::list<std::unique_ptr<test_socket>> served;
    const auto call = [&]() -> result<void> {
      CHECK_RETURN(expect(clients.emplace_back().call("10.96.0.20", 80) == 0, "connect"));
      std::array waits{pollfd{first.get(), POLLIN, 0}, pollfd{second.get(), POLLIN, 0}};
      CHECK_RETURN(expect(poll(waits.data(), 2, 30'000) == 1, "one endpoint is called"));
      const bool is_first = waits[0].revents != 0;
      ++counts.at(is_first ? 0 : 1);
      served.emplace_back(new test_socket{(is_first ? first : second).accepted()});
      return {};
    };
    for (int i = 0; i < 4; ++i)
      CHECK_RETURN(call());
    CHECK_RETURN(expect(by.ends_with('h') ? counts[0] % 4 == 0 : counts[0] == 2,
                        "the first has " + std::to_string(counts[0]) + " of 4"));
    const std::size_t stays = counts[0] != 0 ? 1 : 0;
    CHECK_RETURN(
      table->apply(only({web({{"10.244.1.2", static_cast<std::uint16_t>(8080 + stays)}})})));
    CHECK_RETURN(table->verify());
    CHECK_RETURN(table->apply({}));
    counts = {};
    for (int i = 0; i < 4; ++i)
      CHECK_RETURN(call());
    CHECK_RETURN(expect(counts.at(stays) == 4, "new connections go to the one that stays"));
    for (const auto& one : clients)
      one.say("x");
    return expect(std::ranges::all_of(served, [](const auto& one) { return one->hear() == "x"; }),
                  "all connections go on");
  });
}

TEST_CASE("ipvs: somebody else's virtual servers stay, and so do the settings while they do") {
  with_ipvs({"rr"}, [](const tested_mode& mode) -> result<void> {
    OR_RETURN(auto table, open_mode(mode));
    const std::string state =
      "ipvsadm -Sn | sort; ipvsadm -L --timeout; cat /proc/sys/net/ipv4/vs/conntrack";
    OR_RETURN(const auto untouched, shell(state));
    CHECK_RETURN(shell("ipvsadm -A -f 7 -s rr; ipvsadm -A -t 192.0.2.1:80 -s rr"));
    OR_RETURN(const auto others, shell("ipvsadm -Sn | sort"));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}})})));
    CHECK_RETURN(table->verify());
    CHECK_RETURN(table->close());
    OR_RETURN(const auto left, shell(state));
    CHECK_RETURN(expect(left.starts_with(others + "Timeout") && left.ends_with("\n1\n"), left));
    CHECK_RETURN(shell("ipvsadm -C"));
    CHECK_RETURN(table->apply({}));
    CHECK_RETURN(table->close());
    OR_RETURN(const auto last, shell(state));
    return expect(last == untouched, last);
  });
}

} // namespace
} // namespace troupe::netd
