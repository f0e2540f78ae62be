#include "actors/main/address/choice.hpp"
#include "actors/main/address/follower.hpp"
#include "actors/main/address/search.hpp"
#include "actors/main/address/virtual_ip.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::address {
namespace {

using verdict = choice::verdict;
constexpr auto for_ever = ~std::uint32_t{0};

TEST_CASE("choice: the address of the other family") {
  auto second = [](std::vector<host::assigned> more, const char* current = "") {
    more.push_back({"10.0.0.5", 24, "eth0"});
    return second_address("10.0.0.5", current, {more, ""});
  };
  const host::assigned advertised{"2001:db8::5", 64, "eth0", 3600};
  const host::assigned fixed{"fd00::5", 64, "eth0"};
  const host::assigned temporary{"2001:db8::1", 64, "eth0", 3600, true, false, true};
  CHECK(second({{"fd00::5", 64, "eth1"}, {"10.0.0.6", 24, "eth0"}, temporary}).empty());
  CHECK(second({temporary, advertised}) == advertised.address);
  CHECK(second({advertised, fixed}) == fixed.address);
  CHECK(second({fixed, advertised}, "2001:db8::5") == advertised.address);
  CHECK(second({fixed}, "2001:db8::5") == fixed.address);
}

TEST_CASE("choice: which address replaces 10.0.0.5") {
  struct row {
    const char* what;
    std::vector<host::assigned> has;
    duration missing_for;
    verdict is;
    std::string next{};
    bool by_default = true;
  };
  const host::assigned wifi{"192.168.1.9", 24, "wlan0"};
  const std::vector<row> rows{
    {"still there",
     {{"10.0.0.6", 24, "eth0"}, {"10.0.0.5", 24, "eth0"}},
     1h,
     verdict::here,
     "10.0.0.5"},
    {"away for a moment", {{"10.0.0.6", 24, "eth0"}}, 4s, verdict::wait},
    {"a new lease", {{"10.0.0.6", 24, "eth0", 3600}}, 5s, verdict::take, "10.0.0.6"},
    {"another LAN", {wifi, {"10.7.0.2", 16, "eth0"}}, 5s, verdict::take, "10.7.0.2"},
    {"its subnet first",
     {{"10.7.0.2", 16, "eth0"}, {"10.0.0.6", 24, "eth0"}},
     5s,
     verdict::take,
     "10.0.0.6"},
    {"no address yet", {}, 1h, verdict::lost},
    {"the virtual IP", {{"10.0.0.100", 24, "eth0", virtual_lifetime}}, 1h, verdict::lost},
    {"DHCP is silent", {{"169.254.3.4", 16, "eth0"}}, 1h, verdict::lost},
    {"no carrier", {{"10.0.0.6", 24, "eth0", for_ever, false}}, 1h, verdict::lost},
    {"another family", {{"fd00::6", 64, "eth0"}}, 1h, verdict::lost},
    {"bridges", {{"10.0.0.1", 24, "docker0"}, {"10.0.0.2", 24, "cbr0"}}, 1h, verdict::lost},
    {"a renamed interface", {{"10.0.0.6", 24, "enp1s0"}}, 5s, verdict::take, "10.0.0.6", false},
    {"the default route, early", {wifi}, 29s, verdict::lost},
    {"the default route", {wifi}, 30s, verdict::take, "192.168.1.9"},
    {"a private LAN beside a NAT", {wifi}, 1h, verdict::lost, "", false}};
  for (const auto& r : rows) {
    CAPTURE(r.what);
    auto made = choose("10.0.0.5", {{"10.0.0.5", 24, "eth0", r.by_default}}, {r.has, wifi.address},
                       r.missing_for);
    CHECK(made.is == r.is);
    CHECK(made.next.address == r.next);
  }
}

TEST_CASE("choice: only an address that the machine had is replaced") {
  const history past{{"10.0.0.6", 24, "eth0", true}, {"10.0.0.5", 24, "eth0", true}};
  const machine now{{{"10.0.0.6", 24, "eth0"}}, "10.0.0.6"};
  CHECK(choose("203.0.113.7", past, now, 1h).is == verdict::foreign);
  CHECK(choose("10.0.0.5", {}, now, 1h).is == verdict::foreign);
  CHECK(choose("10.0.0.5", past, now, 0s) == choice{verdict::take, past.front()});
}

TEST_CASE("history: it is bounded, keeps the first address, and is read as it was written") {
  random_source random{11};
  history all{{"10.9.9.9", 8, "first", false}};
  for (int i = 0; i < 500; ++i) {
    sighting next{"10.0.0." + std::to_string(random.below(200)), 24, "eth0", random.chance(1, 2)};
    all = with_newest(all, next);
    REQUIRE(all.front().address == next.address);
    REQUIRE(std::ranges::count(all, next.address, &sighting::address) == 1);
    REQUIRE(all.size() <= 64);
    REQUIRE(all.back().interface == "first");
    auto text = text_of(all);
    REQUIRE(read_history(text) == all);
    text[random.below(text.size())] = static_cast<char>(random.below(256));
    REQUIRE(read_history(text).size() + 2 >= all.size()); // damage costs its own lines
  }
}

TEST_CASE("readdress: a master of the node's machine moves with it, and no other") {
  settings::node was;
  was.address = was.bind_address = "10.0.0.5";
  was.api_endpoint = "10.0.0.5:6443";
  was.masters = {{"a", "10.0.0.5:7443"}, {"b", "10.0.0.50:7443"}};
  auto moved = was;
  readdress(moved, "10.0.0.5", "10.0.0.6", [](const auto& a) { return a == "10.0.0.6"; });
  CHECK(moved.bind_address == "10.0.0.6");
  CHECK(moved.api_endpoint == "10.0.0.6:6443");
  CHECK(moved.masters == std::vector<settings::peer>{{"a", "10.0.0.6:7443"}, was.masters[1]});
  auto second_interface = was;
  readdress(second_interface, "10.0.0.5", "10.1.0.5", [](const auto&) { return true; });
  CHECK(second_interface.address == "10.1.0.5");
  CHECK(second_interface.masters == was.masters);
}

TEST_CASE("readdress: a master goes on listening where it can") {
  settings::master with;
  with.name = "a";
  with.bind_address = "10.0.0.5";
  with.masters = {{"a", "10.0.0.5:7443"}, {"b", "10.0.0.5:7444"}};
  readdress(with, "10.0.0.5", "203.0.113.7", [](const auto& a) { return a == "10.0.0.5"; });
  CHECK(with.reached_at() == "203.0.113.7");
  CHECK(with.bind_address == "10.0.0.5");
  CHECK(with.masters
        == std::vector<settings::peer>{{"a", "203.0.113.7:7443"}, {"b", "10.0.0.5:7444"}});
}

TEST_CASE("search: each place once, and hosts with the masters' ports") {
  CHECK(places_to_try({{"a", "h:1"}, {"b", "[fd00::1]:2"}, {"a", "h:1"}, {"c", "h:"}}, {"h", ""})
        == std::vector<place>{{"h", 1}, {"fd00::1", 2}, {"h", 2}});
}

TEST_CASE("virtual IP: where it can be") {
  const std::vector<host::assigned> has{{"10.0.2.15", 24, "eth0"},
                                        {"10.1.0.5", 23, "eth1"},
                                        {"10.1.0.255", 23, "eth1", virtual_lifetime}};
  settings::master with;
  with.bind_address = "0.0.0.0";
  with.virtual_ip = "10.1.0.255";
  CHECK(place_virtual_ip(with, has).value_or({}) == has.back());
  for (auto [address, why] : {std::pair{"10.2.0.1", "not on a network"},
                              {"10.1.0.5", "own address"},
                              {"10.1.1.255", "broadcast"},
                              {"10.1.0.0", "broadcast"},
                              {"fd00::1", "IPv6"}}) {
    with.virtual_ip = address;
    auto placed = place_virtual_ip(with, has);
    REQUIRE(!placed);
    CHECK(placed.error().message.find(why) != std::string::npos);
  }
}

} // namespace
} // namespace troupe::address
