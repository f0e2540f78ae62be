// From one proxy mode to another, to none, and to one that the machine cannot run.
#include "tests/unit/netd/proxy/spaces.hpp"

#include <filesystem>
#include <fstream>

namespace troupe::netd {
namespace {

const std::vector<ip_family> both_families{ip_family::v4, ip_family::v6};

/// What the machine has of any mode. As one command it would take too long under emulation.
result<std::string> traces() {
  std::vector<std::string> commands{
    "nft list tables | grep troupe | sort", "ls " + tested_data_dir,
    "for v in 4 6; do ip -$v rule | grep fwmark || :; ip -$v route show table all proto 84; done",
    "[ ! -e /proc/net/ip_vs ] || grep -c ^FWM /proc/net/ip_vs | sed /^0/d"};
  for (const auto* by : {"iptables-nft", "ip6tables-nft", "iptables-legacy", "ip6tables-legacy"})
    commands.push_back(std::string{by} + "-save 2>/dev/null | sed -n /TROUPE/s/^/" + by
                       + "/p | sort");
  std::string out;
  for (const auto& one : commands) {
    OR_RETURN(const auto said, shell(one));
    out += said;
  }
  return out;
}

/// In both families.
route_changes dual_web(std::uint16_t port) {
  std::vector<service_route> routes;
  for (const auto family : both_families) {
    auto& one = routes.emplace_back(web({}));
    one.family = family;
    one.ways = {
      {packets::as(family, "10.96.0.20"), 80, {{packets::as(family, "10.244.1.2"), port}}}};
  }
  return only(routes);
}

result<void> change_mode(const tested_mode& from, const tested_mode& to) {
  CHECK_RETURN(make_node());
  const named_server b{"10.244.1.2", 8080, "b"};
  auto serve = [](const tested_mode& mode, const std::vector<ip_family>& families,
                  std::uint16_t port) -> result<void> {
    OR_RETURN(auto table, open_mode(mode, families));
    return table->apply(dual_web(port));
  };
  CHECK_RETURN(serve(to, {tested_family}, 8080));
  OR_RETURN(const auto fresh, traces());
  CHECK_RETURN(remove_all_proxies(tested_data_dir));
  OR_RETURN(const auto none, traces());
  CHECK_RETURN(expect(!fresh.empty() && none.empty(), "without a mode there is nothing: " + none));

  OR_RETURN(auto old, open_mode(from, both_families));
  CHECK_RETURN(old->apply(dual_web(7070)));
  const lasting_connection lasting;
  CHECK_RETURN(old->apply(dual_web(8080)));
  old.reset();
  std::string failed;
  std::jthread client{[&](const std::stop_token& stop) {
    for (; !stop.stop_requested(); poll(nullptr, 0, 1))
      if (const auto said = ask("10.96.0.20", 80); said != "b")
        failed += " [" + said + "] " + std::generic_category().message(std::exchange(errno, 0));
  }};
  CHECK_RETURN(serve(to, {tested_family}, 8080));
  client = {};
  CHECK_RETURN(expect_answer("10.96.0.20", 80, "b", "afterwards"));
  if (!from.carries || from.name == to.name) {
    CHECK_RETURN(expect(failed.empty(), "meanwhile new connections heard" + failed));
    CHECK_RETURN(lasting.check());
  }
  OR_RETURN(const auto now, traces());
  return expect(now == fresh, "nothing stays of the other mode and the other family: " + now);
}

TEST_CASE("proxy modes: a restart or a change breaks no connection, and leaves nothing behind") {
  std::vector<run_in_namespace> all;
  for (const auto& from : tested_modes)
    for (const auto& to : tested_modes)
      all.push_back(
        {[&] { return change_mode(from, to); }, both_families.at(all.size() % 2), {from, to}});
  run_apart(all);
}

TEST_CASE("proxy modes: iptables keeps affinity over a restart, and leaves others' rules alone") {
  in_own_namespace([]() -> result<void> {
    CHECK_RETURN(make_node());
    const named_server b{"10.244.1.2", 8080, "b"};
    const named_server c{"10.244.1.2", 8081, "c"};
    const std::string others = "iptables-save | grep ^-A";
    CHECK_RETURN(
      shell("iptables -N TROUPE-FORWARD; iptables -A FORWARD -j TROUPE-FORWARD; iptables "
            "-t nat -A OUTPUT -p udp -m comment --comment '-j TROUPE_X'"));
    OR_RETURN(const auto before, shell(others));
    auto route = web({{"10.244.1.2", 8080}, {"10.244.1.2", 8081}});
    route.sticky_seconds = 600;
    route.name = "this node's \"DNS\"\n-F";
    std::set<std::string> heard;
    for (int restart = 0; restart < 6; ++restart) {
      OR_RETURN(auto table, open_proxy({.kind = proxy_kind::iptables, .families = {options}}));
      CHECK_RETURN(table->apply(only({route})));
      heard.insert(ask("10.96.0.20", 80));
    }
    CHECK_RETURN(expect(heard.size() == 1 && heard.begin()->size() == 1, "one endpoint answers"));
    CHECK_RETURN(remove_all_proxies({}));
    OR_RETURN(const auto after, shell(others));
    return expect(after == before, "the others' rules are as they were: " + after);
  });
}

TEST_CASE("proxy modes: iptables is refused where the kernel lacks a match, with the reason") {
  namespace fs = std::filesystem;
  auto folder = (fs::temp_directory_path() / "troupe-XXXXXX").string();
  REQUIRE(mkdtemp(folder.data()) != nullptr);
  std::ofstream{folder + "/iptables-nft-restore"}
    << "#!/bin/sh\n! grep -q -- '-m recent' || { echo no match recent >&2; exit 2; }\n";
  fs::permissions(folder + "/iptables-nft-restore", fs::perms::owner_all);
  in_own_namespace([&]() -> result<void> {
    setenv("PATH", (folder + ":/usr/bin:/bin").c_str(), 1);
    const auto opened = open_mode(iptables_mode(iptables::back_end::nft));
    CHECK_RETURN(expect(!opened && opened.error().reason == reason::invalid, "it is refused"));
    const auto& why = opened.error().message;
    return expect(why.find("no match recent; it needs") != std::string::npos, why);
  });
  fs::remove_all(folder);
}

} // namespace
} // namespace troupe::netd
