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
    CHECK_RETURN(shell("nft \"add table $ip t; add chain $ip t c { type filter hook input priority"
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

/// The two endpoints of `web`, and all connections so far.
struct two_endpoints {
  using counts = std::array<int, 2>;
  std::array<test_socket, 2> listeners;
  std::list<test_socket> clients;
  std::list<std::unique_ptr<test_socket>> served;

  /// Once from each address. Returns how many came to each endpoint.
  result<counts> call(const std::vector<std::string>& addresses) {
    counts out{};
    for (const auto& from : addresses) {
      const auto& client = clients.emplace_back();
      CHECK_RETURN(expect(client.take(from, 0) && client.call("10.96.0.20", 80) == 0, "connect"));
      std::array waits{pollfd{listeners[0].get(), POLLIN, 0},
                       pollfd{listeners[1].get(), POLLIN, 0}};
      CHECK_RETURN(expect(poll(waits.data(), 2, 30'000) == 1, "one endpoint is called"));
      const std::size_t which = waits[0].revents != 0 ? 0 : 1;
      ++out.at(which);
      served.emplace_back(new test_socket{listeners.at(which).accepted()});
    }
    return out;
  }
};

result<void> check_scheduler(const tested_mode& mode) {
  const auto& by = mode.choice.ipvs_scheduler;
  const std::vector<std::string> one_client(4, "10.244.1.2");
  const std::vector<std::string> four_clients{"10.244.1.3", "10.244.1.4", "10.244.1.5",
                                              "10.244.1.6"};
  for (const auto& one : four_clients)
    CHECK_RETURN(host::add_address("br0", ip(one + "/8")));
  for (const auto& one : four_clients)
    CHECK_RETURN(until_local(one));
  const std::array<endpoint, 2> at{{{"10.244.1.2", 8080}, {"10.244.1.2", 8081}}};
  two_endpoints to;
  CHECK_RETURN(
    expect(to.listeners[0].serve("10.244.1.2", 8080) && to.listeners[1].serve("10.244.1.2", 8081),
           "bind"));
  const auto first_has = [](bool right, int count, const std::string& when) {
    return expect(right, when + ", the first endpoint gets " + std::to_string(count) + " of 4");
  };
  OR_RETURN(auto table, open_mode(mode));
  CHECK_RETURN(table->apply(only({web({at[0]})})));
  CHECK_RETURN(to.call(one_client));
  CHECK_RETURN(table->apply(only({web({at[0], at[1]})})));

  OR_RETURN(const auto busy, to.call(one_client));
  CHECK_RETURN(first_has(by.ends_with('h') ? busy[0] % 4 == 0 : busy[0] == (by == "rr" ? 2 : 0),
                         busy[0], "when it has four already"));
  OR_RETURN(const auto many, to.call(four_clients));
  CHECK_RETURN(first_has(by == "sh" ? many[0] % 4 != 0 : many[0] == (by == "dh" ? busy[0] : 2),
                         many[0], "from four clients"));

  const std::size_t stays = busy[0] != 0 ? 1 : 0;
  CHECK_RETURN(table->apply(only({web({at.at(stays)})})));
  CHECK_RETURN(table->verify());
  CHECK_RETURN(table->apply({}));
  OR_RETURN(const auto last, to.call(one_client));
  CHECK_RETURN(first_has(last.at(stays) == 4, last[0], "when one drains"));
  for (const auto& one : to.clients)
    one.say("x");
  return expect(std::ranges::all_of(to.served, [](const auto& one) { return one->hear() == "x"; }),
                "all connections go on");
}

TEST_CASE("ipvs: each scheduler spreads as it should, and avoids an endpoint that drains") {
  with_ipvs({"rr", "lc", "dh", "sh", "sed", "nq"}, check_scheduler);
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
