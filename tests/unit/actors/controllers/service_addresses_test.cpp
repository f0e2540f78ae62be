#include "actors/controllers/service_addresses/plan.hpp"
#include "config/api/peek.hpp"
#include "tests/support/world.hpp"

#include <doctest/doctest.h>

namespace troupe::service_addresses {
namespace {

namespace of = control::of;
using nlohmann::json;
using tests::world;

void serve(world& w, const std::string& name, const std::string& ip) {
  w.put(of::services, {{"metadata", {{"name", name}, {"namespace", "a"}}},
                       {"spec", {{"clusterIP", ip}, {"clusterIPs", {ip}}}}});
}

int settle(world& w, const std::string& ip) {
  return tests::settle(w, [&] {
    observed o{.ip = ip};
    for (const auto& s : w.list(of::services))
      for (const auto& has : addresses_of(s))
        if (has == ip)
          o.service = s.meta;
    if (w.has(addresses, "", ip)) {
      o.object = w.get(addresses, "", ip).meta;
      const auto& parent = w.tree(addresses, "", ip)["spec"]["parentRef"];
      o.parent = parent["namespace"].get<std::string>() + "/" + parent["name"].get<std::string>();
    }
    return plan(o);
  });
}

TEST_CASE("service addresses: each has an IPAddress that names its Service, and goes with it") {
  world w;
  serve(w, "web", "10.96.0.7");
  CHECK(settle(w, "10.96.0.7") == 1);
  auto made = w.tree(addresses, "", "10.96.0.7");
  CHECK(made["spec"]["parentRef"]
        == json{{"group", ""}, {"resource", "services"}, {"namespace", "a"}, {"name", "web"}});
  CHECK(made["metadata"]["labels"]["ipaddress.kubernetes.io/ip-family"] == "IPv4");
  CHECK(settle(w, "10.96.0.7") == 0);
  w.erase(of::services, "a", "web");
  serve(w, "api", "10.96.0.7"); // the next one got it
  CHECK(settle(w, "10.96.0.7") == 2);
  CHECK(w.tree(addresses, "", "10.96.0.7")["spec"]["parentRef"]["name"] == "api");
  w.erase(of::services, "a", "api");
  CHECK(settle(w, "10.96.0.7") == 1);
  CHECK_FALSE(w.has(addresses, "", "10.96.0.7"));
}

TEST_CASE(
  "service addresses: headless Services have none, and others' IPAddresses are left alone") {
  world w;
  serve(w, "db", "None");
  CHECK(addresses_of(w.get(of::services, "a", "db")).empty());
  w.put(addresses, {{"metadata", {{"name", "10.96.0.9"}}},
                    {"spec", {{"parentRef", {{"namespace", "a"}, {"name", "mine"}}}}}});
  CHECK(settle(w, "10.96.0.9") == 0);
}

TEST_CASE("service addresses: the cluster's range is there and ready") {
  world w;
  auto rounds = tests::settle(w, [&] {
    range_observed o{.now = w.now, .cidrs = {"10.96.0.0/12"}};
    if (w.has(ranges, "", "kubernetes")) {
      o.object = w.get(ranges, "", "kubernetes").meta;
      o.ready = w.tree(ranges, "", "kubernetes").contains("status");
    }
    return plan_range(o);
  });
  CHECK(rounds == 2);
  const auto& range = w.tree(ranges, "", "kubernetes");
  CHECK(range["spec"]["cidrs"] == json{"10.96.0.0/12"});
  CHECK(range["status"]["conditions"][0]["type"] == "Ready");
}

} // namespace
} // namespace troupe::service_addresses
