#include "netd/podnet/bgp/bird.hpp"
#include "netd/podnet/bgp/speaker.hpp"
#include "tests/unit/netd/podnet/routed_site.hpp"

#include <filesystem>
#include <fstream>
#include <linux/rtnetlink.h>
#include <sys/inotify.h>

namespace troupe::routed {
namespace {

using subnets = std::set<std::string>;

bool may_speak() {
  const bool installed = netd::check_bird("bird").has_value();
  if (!installed)
    MESSAGE("skipped: needs BIRD 2");
  return installed && may_make_spaces();
}

struct speaking_site : site {
  std::string folder = "/tmp/troupe-bgp.XXXXXX";
  std::map<int, std::shared_ptr<netd::bgp_speaker>> speakers;
  std::vector<ip_family> families{both_families.begin(), both_families.end()};

  speaking_site() {
    REQUIRE(mkdtemp(folder.data()) != nullptr);
    std::ofstream{folder + "/password"} << "open; sesame\n";
  }
  speaking_site(const speaking_site&) = delete;
  speaking_site& operator=(const speaking_site&) = delete;
  ~speaking_site() {
    speakers.clear();
    for (const auto* name : {"n1", "n2", "n3", "router", "debian"})
      std::ignore = bird_in(name).end(SIGKILL);
    std::error_code none;
    std::filesystem::remove_all(folder, none);
  }

  netd::bird bird_in(const std::string& name) const { return netd::bird{folder + '/' + name}; }

  netd::bgp_options options(int n, bool with_router) const {
    netd::bgp_options out{.folder = folder + numbered("/n#", n),
                          .pod_ranges = {},
                          .gather = 200ms,
                          .period = 500ms,
                          .patience = 1s};
    for (const auto f : families) {
      out.pod_ranges.push_back(pod_ranges.at(static_cast<std::size_t>(f)));
      if (with_router)
        out.routers[router_address(n, f)] = "65000";
    }
    out.password_file = with_router ? folder + "/password" : "";
    return out;
  }

  void start(int n, const netd::bgp_options& with) {
    speakers.erase(n);
    const visit there{node(n)};
    const auto made = netd::make_bgp_speaker(with);
    INFO((made ? "" : made.error().message));
    REQUIRE(made);
    sigset_t term{}; // blocked in its thread, as in all of a node's
    sigaddset(&term, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &term, nullptr);
    CHECK((speakers[n] = *made)->apply(view_of(n)));
    pthread_sigmask(SIG_UNBLOCK, &term, nullptr);
  }

  void start_other(const std::string& name, const space& in, const std::string& config) const {
    auto other = bird_in(name);
    REQUIRE(other.write_config("router id 10.99.0.1; protocol device { }\n" + config));
    const auto started = at(in, [&] { return other.start("bird", false); });
    INFO((started ? "" : started.error().message));
    REQUIRE(started);
  }

  /// It takes all that nodes announce, and announces much that they must not take.
  void start_router() const {
    std::string config =
      "protocol static { ipv4; route 0.0.0.0/0 blackhole; route 10.99.1.0/25 blackhole;"
      " route 10.244.0.0/16 blackhole; route 10.244.9.0/24 blackhole; route 10.244.2.0/25 "
      "blackhole; }\n"
      "protocol static { ipv6; route ::/0 blackhole; route fd44:0:0:9::/64 blackhole; }\n";
    for (const auto f : families) {
      const std::string channel = f == ip_family::v4 ? "ipv4" : "ipv6";
      config += "protocol kernel { " + channel + " { export where source = RTS_BGP; }; }\n";
      for (const int n : {1, 2, 3})
        config +=
          "protocol bgp { local " + router_address(n, f) + " as 65000; neighbor "
          + node_address(n, f)
          + " as 64512; password \"open; sesame\"; graceful restart on; connect delay time 1;"
            " error wait time 1, 2; "
          + channel + " { import all; export all; }; }\n";
    }
    start_other("router", router, config);
  }

  subnets subnets_of(const std::vector<int>& all) const {
    subnets out;
    for (const int n : all)
      for (const auto f : families)
        out.insert(pod_subnet(n, f));
    return out;
  }
  bool learns(int n, const std::vector<int>& from) const {
    return until([&] {
      return at(node(n), [&] { return speakers.at(n)->learned().value(); }) == subnets_of(from);
    });
  }
  bool router_learns(const std::vector<int>& from) const {
    std::string wanted;
    for (const auto& subnet : subnets_of(from))
      wanted += subnet + '\n';
    return until([&] {
      return shell(router,
                   "{ ip route show proto bird; ip -6 route show proto bird; } | cut -d' ' -f1")
             == wanted;
    });
  }
  bool has_converged() const {
    return learns(1, {2, 3}) && learns(2, {1, 3}) && learns(3, {1, 2}) && router_learns({1, 2, 3});
  }
  std::string shown(const std::string& name, const std::string& what) const {
    return bird_in(name).ask("show " + what, 60s).value_or("");
  }
  /// Its BIRD has all sessions, and has written to the kernel what it has learned.
  bool has_recovered(int n) const {
    return until([&] {
      const auto all = shown(numbered("n#", n), "protocols");
      const auto status = shown(numbered("n#", n), "status");
      return all.find("Established") != std::string::npos
             && all.find(" start ") == std::string::npos && !status.empty()
             && status.find("recovery") == std::string::npos;
    });
  }
};

/// Hears of every route of a BIRD that is deleted in these namespaces.
class deletions {
public:
  explicit deletions(const std::vector<const space*>& all) {
    for (const auto* in : all) {
      const visit there{*in};
      const auto& ear = ears_.emplace_back(
        socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE));
      sockaddr_nl groups{AF_NETLINK, 0, 0, RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE};
      REQUIRE(bind(ear.get(), reinterpret_cast<sockaddr*>(&groups), sizeof groups) == 0);
    }
  }
  int take() const {
    struct {
      nlmsghdr head;
      rtmsg route;
    } heard{};
    int out = 0;
    for (const auto& ear : ears_)
      while (recv(ear.get(), &heard, sizeof heard, 0) > 0)
        out +=
          heard.head.nlmsg_type == RTM_DELROUTE && heard.route.rtm_protocol == RTPROT_BIRD ? 1 : 0;
    return out;
  }

private:
  std::vector<owned_fd> ears_;
};

void check_restarts(speaking_site& s) {
  const auto first = s.bird_in("n1").find();
  REQUIRE(first.size() == 1);
  auto options = s.options(1, true);
  options.answer_within = 3s;
  s.start(1, s.options(1, true));

  REQUIRE(at(s.node(1), [&] {
    return s.speakers[1]->apply({.self = node_of(1), .nodes = {{"n4", {{{}, {"10.244.4.0/24"}}}}}});
  }));
  REQUIRE(until([&] {
    return host::content_of(options.folder + "/bird.conf").find("10.244.4.0") != std::string::npos;
  }));
  CHECK(s.bird_in("n1").find() == first);

  REQUIRE(s.bird_in("n1").end(SIGKILL));
  REQUIRE(finds(s.node(1), *s.speakers[1], "BIRD has ended"));
  REQUIRE(s.has_recovered(1));

  s.speakers.erase(3); // killed while its node's program is down
  REQUIRE(s.bird_in("n3").end(SIGKILL));
  s.start(3, s.options(3, true));
  REQUIRE(s.has_recovered(3));

  s.start(1, options);
  kill(s.bird_in("n1").find().at(0), SIGSTOP);
  REQUIRE(finds(s.node(1), *s.speakers[1], "BIRD did not answer"));
  s.start(1, s.options(1, true));
  REQUIRE(s.has_recovered(1));
}

void check_many_changes(speaking_site& s) {
  auto connections = [&] {
    return shell(s.node(2), "ss -Htn state established | awk '{print $3, $4}' | sort");
  };
  REQUIRE(s.has_recovered(2));
  const auto before = connections();
  const auto folder = s.options(2, true).folder;
  const owned_fd renames{inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
  inotify_add_watch(renames.get(), folder.c_str(), IN_MOVED_FROM | IN_MOVED_TO);
  const auto begin = std::chrono::steady_clock::now();
  for (int n = 100; n < 200; ++n) {
    const auto name = std::to_string(n);
    const netd::carried_node node{{"10.99.2." + name}, {"10.244." + name + ".0/24"}, false};
    REQUIRE(s.speakers[2]->apply({.self = node_of(2), .nodes = {{name, node}}}));
  }
  const auto most = (std::chrono::steady_clock::now() - begin) / 200ms + 2;
  REQUIRE(until(
    [&] { return s.shown("n2", "protocols").find("node_10_99_2_199") != std::string::npos; }));
  std::array<char, 16384> events{};
  const auto reloads =
    read(renames.get(), events.data(), events.size()) / 64; // two of 32 bytes each
  CHECK((reloads >= 1 && reloads <= most));
  CHECK(connections() == before);
}

TEST_CASE("bgp speaker: a mesh and a router lose no route to restarts and changes") {
  if (!may_speak())
    return;
  speaking_site s;
  const auto before = network_of(s.node(1));
  // As Debian's service is configured.
  s.start_other("debian", s.node(1),
                "protocol kernel { scan time 1; ipv4 { export all; }; }\n"
                "protocol kernel { scan time 1; ipv6 { export all; }; }\n");
  s.start_router();
  for (const int n : {1, 2, 3})
    s.start(n, s.options(n, true));
  REQUIRE(s.has_converged());
  for (const int n : {1, 2, 3})
    REQUIRE(s.has_recovered(n));
  for (const auto f : both_families) {
    check_all_pods_meet(s, f);
    CHECK(until([&] {
      return shell(s.node(1), "ip route get " + pod_address(2, f))
               .find("via " + node_address(2, f) + ' ')
             != std::string::npos;
    }));
  }
  const deletions deleted{{&s.router, &s.node(1), &s.node(2), &s.node(3)}};
  {
    const rally near{s, 1, 2, ip_family::v6};
    const rally far{s, 1, 3, ip_family::v4};
    check_restarts(s);
    check_many_changes(s);
    CHECK((near.goes_on() && far.goes_on()));
  }
  CHECK(deleted.take() == 0);

  REQUIRE(s.speakers[1]->apply({.self = node_of(1), .nodes = {{"n3", std::nullopt}}}));
  CHECK(s.learns(1, {2})); // although the router still announces it
  CHECK(deleted.take() == 2);
  REQUIRE(at(s.node(1), [&] { return s.speakers[1]->remove(); }));
  CHECK(network_of(s.node(1)) == before);
  CHECK(shell(s.node(1), "ss -Htln").empty());
  CHECK_FALSE(std::filesystem::exists(s.folder + "/n1"));
  CHECK(s.bird_in("debian").find().size() == 1);
  CHECK(s.router_learns({2, 3}));
  CHECK(at(s.node(1), [&] { return netd::remove_bgp(s.folder + "/n1"); }));
}

TEST_CASE("bgp speaker: IPv6 alone through a router, without a mesh; the password may change") {
  if (!may_speak())
    return;
  speaking_site s;
  s.families = {ip_family::v6};
  s.start_router();
  std::ofstream{s.folder + "/password"} << "wrong";
  for (const int n : {1, 2, 3}) {
    auto options = s.options(n, true);
    options.mesh = false;
    s.start(n, options);
    auto view = view_of(n);
    view.self.addresses = {node_address(n, ip_family::v6)};
    REQUIRE(s.speakers[n]->apply(view));
  }
  REQUIRE(
    finds(s.node(1), *s.speakers[1], "no BGP session with the router fd99:1::1; add this node"));
  std::ofstream{s.folder + "/password"} << "\"";
  REQUIRE(finds(s.node(1), *s.speakers[1], "BGPPasswordUnusable"));
  std::ofstream{s.folder + "/password"} << "open; sesame";
  REQUIRE(s.has_converged());
  check_all_pods_meet(s, ip_family::v6);
  CHECK(s.shown("n1", "protocols").find("node_") == std::string::npos);
  CHECK(until([&] { return s.speakers[1]->look().empty(); }));
  CHECK((std::filesystem::status(s.folder + "/n1/bird.conf").permissions()
         & std::filesystem::perms::others_all)
        == std::filesystem::perms::none);
}

TEST_CASE("bgp speaker: its routes take over from plain ones, and hand back, without a gap") {
  if (!may_speak())
    return;
  speaking_site s;
  auto plain = [&](const std::string& verb) {
    for (const int n : {1, 2})
      for (const auto f : both_families)
        shell(s.node(n), "ip route " + verb + ' ' + pod_subnet(3 - n, f) + " proto 84 via "
                           + node_address(3 - n, f));
  };
  plain("add");
  for (const auto f : both_families)
    REQUIRE(connection{s, s.pod(1), 2, f}.carries());
  const rally v4{s, 1, 2, ip_family::v4};
  const rally v6{s, 1, 2, ip_family::v6};
  for (const int n : {1, 2, 3}) {
    auto options = s.options(n, false);
    options.port = 1790;
    options.asn = n == 3 ? 64513 : 64512;
    s.start(n, options);
  }
  REQUIRE((s.learns(1, {2}) && s.learns(2, {1})));
  plain("delete");
  CHECK((v4.goes_on() && v6.goes_on()));
  CHECK(finds(s.node(1), *s.speakers[1], "give all nodes of a mesh the same bgpASN"));

  plain("add");
  shell(s.node(1), "ip rule delete table 8479");
  CHECK(finds(s.node(1), *s.speakers[1], "the routing rule for 10.244.0.0/16"));
  for (const int n : {1, 2})
    REQUIRE(at(s.node(n), [&] { return s.speakers[n]->remove(); }));
  CHECK((v4.goes_on() && v6.goes_on()));
}

TEST_CASE("bgp speaker: a missing program, a missing password and a taken port are named") {
  if (!may_speak())
    return;
  speaking_site s;
  auto refusal = [&](const netd::bgp_options& with) {
    const auto made = at(s.node(1), [&] { return netd::make_bgp_speaker(with); });
    return made ? std::string{} : made.error().message;
  };
  auto options = s.options(1, false);
  options.program = s.folder + "/bird";
  CHECK(refusal(options).find("apt-get install bird2") != std::string::npos);
  options = s.options(1, false);
  options.password_file = s.folder + "/none";
  CHECK(refusal(options).starts_with("read bgpPasswordFile "));
  options = s.options(1, false);
  auto take_port = [&] {
    auto out = bound(s.node(1), SOCK_STREAM, "10.99.1.11", 179);
    listen(out.get(), 1);
    return out;
  };
  auto taken = take_port();
  CHECK(refusal(options).find("another program listens at TCP port 179") != std::string::npos);
  CHECK_FALSE(std::filesystem::exists(options.folder));

  // A BIRD without sessions does not listen, so the port can be taken behind its back.
  taken = owned_fd{};
  const visit there{s.node(1)};
  const auto one = s.speakers[1] = netd::make_bgp_speaker(options).value();
  REQUIRE(one->apply({.self = node_of(1), .whole = true}));
  REQUIRE(until([&] { return !s.shown("n1", "status").empty(); }));
  taken = take_port();
  REQUIRE(one->apply(view_of(1)));
  CHECK(finds(s.node(1), *one, "BIRD cannot listen at TCP port 179"));
  taken = owned_fd{};
  s.start(2, s.options(2, false));
  CHECK(s.learns(1, {2}));

  // Without its folder it is still found, and replaced.
  const auto old = s.bird_in("n1").find();
  std::filesystem::remove_all(options.folder);
  CHECK(finds(s.node(1), *one, "BIRD did not answer"));
  CHECK(s.bird_in("n1").find().size() == 1);
  CHECK(s.bird_in("n1").find() != old);
}

} // namespace
} // namespace troupe::routed
