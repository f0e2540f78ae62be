#include "config/base/random.hpp"
#include "netd/proxy/nftables/elements.hpp"
#include "netd/proxy/nftables/listing.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <algorithm>

namespace troupe::netd {
namespace {

nft_elements::maps elements_of(const service_route& route) {
  nft_elements all;
  all.put("default/web", {route});
  all.applied();
  return all.shown();
}

TEST_CASE("nftables rules: a service is one verdict and one element per endpoint") {
  auto r = elements_of(web({{"10.244.1.2", 8080}, {"10.244.2.3", 8080}}, 30080));
  CHECK(r["services"] == std::map<std::string, std::string>{{"10.96.0.20 . tcp . 80", "goto s16"}});
  CHECK(r["sslots"]["10.96.0.20 . tcp . 80 . 1"] == "10.244.2.3 . 8080");
  CHECK(r["nodeports"]["tcp . 30080"] == "goto mn16");
  CHECK(r["nslots"]["tcp . 30080 . 0"] == "10.244.1.2 . 8080");
  CHECK(r.size() == 4);
}

TEST_CASE("nftables rules: without endpoints a node port is refused, a cluster IP has no verdict") {
  auto r = elements_of(web({}, 30080));
  CHECK(r["services"].empty());
  CHECK(r["refused_services"].contains("10.96.0.20 . tcp . 80"));
  CHECK(r["refused"].contains("tcp . 30080"));
}

TEST_CASE("nftables rules: at every count the draws find an endpoint, and each as often") {
  for (std::size_t count = 1; count <= route_table::most_per_service; ++count) {
    double missed = 1;
    double last_slot = 0; // its chance, which is the least
    for (auto below : draws_for(capacity_for(count))) {
      last_slot += below >= count ? missed / static_cast<double>(below) : 0;
      missed *= below > count ? 1 - static_cast<double>(count) / static_cast<double>(below) : 0;
    }
    REQUIRE((missed == 0 && last_slot * static_cast<double>(count) > 0.9999));
  }
}

TEST_CASE("nftables elements: slots stay dense, and one endpoint changes few elements") {
  random_source random{11};
  nft_elements all;
  auto route = web({});
  auto& set = route.ways[0].endpoints;
  for (int step = 0; step < 1500; ++step) {
    const endpoint one{"10.244.1." + std::to_string(random.below(40)),
                       static_cast<std::uint16_t>(random.between(80, 81))};
    random.chance(step / 300 % 2 == 0 ? 4 : 1, 5) ? set.insert(one) : set.erase(one);
    const bool switches = random.chance(1, 50);
    route.sticky_seconds = switches ? 600 - route.sticky_seconds : route.sticky_seconds;
    const auto before = all.shown();
    all.put("default/web", {route});
    REQUIRE(all.shown() == before);
    const auto script = all.change_script(options);
    if (!switches && !all.needs_chains())
      REQUIRE(std::ranges::count(script, '\n') + std::ranges::count(script, ',') <= 9);
    all.applied();
    auto now = all.shown();
    auto fresh = elements_of(route);
    for (auto* maps : {&now, &fresh}) { // which slot an endpoint has is free
      auto& slots = (*maps)[slots_map("s", route.over, route.sticky_seconds != 0)];
      std::multiset<std::string> values;
      for (const auto& [key, value] : slots)
        values.insert(value);
      for (auto& [key, value] : slots)
        value = values.extract(values.begin()).value();
    }
    REQUIRE(now == fresh);
  }
}

TEST_CASE("nftables elements: endpoints with one affinity number get two, and keep them") {
  std::map<std::uint32_t, endpoint> seen;
  std::vector<endpoint> twins;
  for (std::uint32_t n = 0; twins.empty(); ++n) {
    const endpoint one{"10.244.1." + std::to_string(n >> 16U), static_cast<std::uint16_t>(n)};
    if (const auto [at, is_new] = seen.emplace(affinity_number(one), one); !is_new)
      twins = {at->second, one};
  }
  nft_elements all;
  auto ids_with = [&](const std::vector<endpoint>& endpoints) {
    auto route = web(endpoints);
    route.sticky_seconds = 60;
    all.put("default/web", {route});
    all.applied();
    return all.shown()["sids"];
  };
  ids_with({twins[0]});
  auto both = ids_with(twins);
  REQUIRE(both.size() == 2);
  const auto second = ids_with({twins[1]});
  REQUIRE(second.size() == 1);
  CHECK(both[second.begin()->first] == second.begin()->second);
}

TEST_CASE("nftables elements: equal states need no script, a change names only what differs") {
  nft_elements all;
  all.put("default/web", {web({{"10.244.1.2", 8080}, {"10.244.2.3", 8080}})});
  CHECK(all.change_script(options).find("10.244.1.2") != std::string::npos);
  all.applied();
  all.put("default/web", {web({{"10.244.1.2", 8080}, {"10.244.2.3", 8080}})});
  CHECK(all.change_script(options).empty());
  all.put("default/web", {web({{"10.244.1.2", 8080}, {"10.244.2.4", 8080}})});
  auto script = all.change_script(options);
  CHECK(script.find("10.244.2.3") != std::string::npos);
  CHECK(script.find("10.244.2.4") != std::string::npos);
  CHECK(script.find("10.244.1.2") == std::string::npos);
}

TEST_CASE("nftables elements: up to 16 endpoints, a change touches no verdict") {
  nft_elements all;
  auto route = web({{"10.244.1.2", 1}});
  for (std::uint16_t count = 1; count <= 17; ++count) {
    route.ways[0].endpoints.insert({"10.244.1.2", count});
    all.put("default/web", {route});
    CHECK((all.change_script(options).find("goto") != std::string::npos) == (count % 16 == 1));
    all.applied();
  }
}

TEST_CASE("nftables elements: what two ways want stays until the last one goes") {
  nft_elements all;
  auto other = web({{"10.244.1.2", 8080}});
  other.ways[0].allowed = {"192.0.2.0/24"};
  all.put("default/web", {other});
  other.ways[0].for_outside = true;
  all.put("default/other", {other});
  all.applied();
  all.put("default/web", {});
  CHECK(all.change_script(options).find("guarded") == std::string::npos);
  all.applied();
  all.put("default/other", {});
  CHECK(all.change_script(options).find("delete element ip troupe guarded") != std::string::npos);
  all.applied();
  CHECK(all.shown().empty());
}

TEST_CASE("nftables elements: an address that changes hands in one step is replaced, not lost") {
  nft_elements all;
  all.put("default/old", {web({{"10.244.1.2", 8080}})});
  all.applied();
  all.put("default/new", {web({{"10.244.1.3", 8080}})});
  all.put("default/old", {});
  auto script = all.change_script(options);
  CHECK(script.find("services") == std::string::npos); // the verdict is the same
  CHECK(
    script.find("add element ip troupe sslots { 10.96.0.20 . tcp . 80 . 0 : 10.244.1.3 . 8080 }")
    != std::string::npos);
}

TEST_CASE("nftables elements: of two that want one way, one with endpoints has it") {
  for (const auto* without : {"a/first", "z/last"}) {
    nft_elements all;
    all.put("m/stand-in", {web({{"10.244.1.2", 8080}})});
    all.applied();
    all.put(without, {web({})});
    CHECK(all.change_script(options).empty());
    all.put("m/stand-in", {});
    all.applied();
    CHECK(all.shown().contains("refused_services"));
    CHECK_FALSE(all.shown().contains("services"));
  }
}

TEST_CASE("nftables elements: after a loss everything differs, and nothing is deleted") {
  nft_elements all;
  all.put("default/web", {web({{"10.244.1.2", 8080}})});
  all.applied();
  all.lost();
  auto script = all.change_script(options);
  CHECK(script.find("add element ip troupe services") != std::string::npos);
  CHECK(script.find("add chain ip troupe s16") != std::string::npos);
  CHECK(script.find("delete") == std::string::npos);
}

TEST_CASE("nftables listing: is read back as it was given") {
  auto read = read_listing("table ip t {\n\tmap services {\n\t\ttype ipv4_addr : verdict\n"
                           "\t\telements = { 10.96.0.1 . tcp . 80 : goto s2,\n"
                           "\t\t\t     10.96.0.2 . tcp . 80 : drop }\n\t}\n"
                           "\tset known {\n\t\telements = { tcp . 80 . af4:102 }\n\t}\n"
                           "\tmap clients {\n\t\tsize 9\t# count 1\n\t\tflags dynamic,timeout\n"
                           "\t\telements = { 10.0.0.1 expires 9s : af4:102 }\n\t}\n}\n");
  REQUIRE(read.size() == 2);
  CHECK(read["services"]
        == std::map<std::string, std::string>{{"10.96.0.1 . tcp . 80", "goto s2"},
                                              {"10.96.0.2 . tcp . 80", "drop"}});
  CHECK(read["known"] == std::map<std::string, std::string>{{"tcp . 80 . af4:102", ""}});
}

} // namespace
} // namespace troupe::netd
