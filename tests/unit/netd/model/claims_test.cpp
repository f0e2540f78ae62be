// What a node makes of stored Services that ask for what is not theirs, or for too much.
#include "config/base/random.hpp"
#include "netd/model/routes.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::netd::claims_test {
namespace {

api::object parsed(const std::string& ns, const std::string& name, const std::string& rest,
                   const std::string& meta = {}) {
  auto o = api::parse_object(share(R"({"apiVersion":"v1","kind":"Any","metadata":{"name":")" + name
                                   + R"(","namespace":")" + ns + '"' + meta + "}," + rest + "}"),
                             revision{1});
  REQUIRE(o.has_value());
  return std::move(o).value();
}

struct asking {
  std::string ns = "tenant";
  std::string cluster_ip = "10.96.7.7";
  std::string external{};
  std::string balancer{};
  int port = 80;
  int node_port = 0;
  std::string trusted{}; // the condition's status; empty: stored without it
  int year = 2020;       // of its creation

  api::object object() const {
    auto condition = R"({"type":"troupe.io/AddressesTrusted","status":")" + trusted + "\"}";
    return parsed(ns, "s",
                  R"("spec":{"clusterIP":")" + cluster_ip + R"(","externalIPs":[")" + external
                    + R"("],"ports":[{"port":)" + std::to_string(port) + R"(,"nodePort":)"
                    + std::to_string(node_port) + R"(}]},"status":{"conditions":[)"
                    + (trusted.empty() ? "" : condition) + R"(],"loadBalancer":{"ingress":[{"ip":")"
                    + balancer + R"("}]}})",
                  R"(,"creationTimestamp":")" + std::to_string(year) + R"(-01-01T00:00:00Z")");
  }
};

api::object machine(const std::string& name, const std::string& address) {
  return parsed("", name, R"("status":{"addresses":[{"address":")" + address + R"("}]})");
}

/// `count` items, each `shape` with its number, from 1, for every #, and an address for every @.
std::string many(int count, const std::string& shape) {
  std::string out;
  for (int i = 1; i <= count; ++i) {
    out += i == 1 ? "[" : ",";
    auto address = "198.18." + std::to_string(i / 256) + '.' + std::to_string(i % 256);
    for (char c : shape)
      out += c == '#' ? std::to_string(i) : c == '@' ? address : std::string(1, c);
  }
  return out + ']';
}

api::object slice_for(const std::string& ns, const std::string& of, const std::string& ports,
                      const std::string& endpoints) {
  return parsed(ns, of, R"("ports":)" + ports + R"(,"endpoints":)" + endpoints,
                R"(,"labels":{"kubernetes.io/service-name":")" + of + "\"}");
}

route_table a_cluster() {
  route_table out{"n1",
                  {.addresses = {"10.244.0.0/16", "10.96.0.0/12", "10.96.0.10"},
                   .servers = {{"192.0.2.100", 443}},
                   .on_machines = {10250}}};
  out.put_node(machine("n1", "192.0.2.1"));
  out.put_slice(
    slice_for("default", "kubernetes", R"([{"port":6443}])", R"([{"addresses":["192.0.2.9"]}])"));
  return out;
}

/// The namespaces whose Services have a way at the address.
std::string holders(const route_table& table, const std::string& address) {
  std::string out;
  for (const auto& r : table.all())
    if (std::ranges::count(r.ways, address, &way::address) != 0)
      out += r.name.substr(0, r.name.find('/'));
  return out;
}

TEST_CASE("claims: the cluster's own addresses lead to no stored Service of a tenant") {
  struct row {
    asking asks;
    bool served;
  };
  for (const auto& [asks, served] :
       std::vector<row>{{{.cluster_ip = "10.96.0.10", .port = 53}, false},
                        {{.ns = "kube-system", .cluster_ip = "10.96.0.10", .port = 53}, true},
                        {{.cluster_ip = "10.96.0.10", .port = 53, .trusted = "True"}, true},
                        {{.cluster_ip = "10.96.0.1", .port = 443}, false},
                        {{.external = "10.96.0.10", .port = 53}, false},
                        {{.balancer = "10.96.0.10", .port = 53}, false},
                        {{.external = "10.96.3.4"}, false},
                        {{.external = "10.244.1.2"}, false},
                        {{.external = "127.0.0.53"}, false},
                        {{.external = "169.254.1.1"}, false},
                        {{.external = "192.0.2.1", .port = 10250}, false},
                        {{.balancer = "192.0.2.1", .port = 10250}, false},
                        {{.external = "192.0.2.9", .port = 6443}, false},
                        {{.external = "192.0.2.100", .port = 443}, false},
                        {{.external = "192.0.2.1", .port = 30080}, false},
                        {{.external = "192.0.2.1", .trusted = "False"}, false},
                        {{.external = "192.0.2.1", .trusted = "True"}, true},
                        {{.external = "192.0.2.1"}, true},
                        {{.balancer = "192.0.2.1", .trusted = "False"}, true},
                        {{.external = "203.0.113.1", .trusted = "False"}, true}}) {
    auto address = asks.external + asks.balancer;
    address = address.empty() ? asks.cluster_ip : address;
    CAPTURE(*asks.object().body);
    auto table = a_cluster();
    table.put_service(asks.object());
    table.put_service(
      asking{.ns = "other", .cluster_ip = "10.96.8.8", .node_port = 30080}.object());
    CHECK(holders(table, address) == (served ? asks.ns : ""));
    table.take_changes();
    CHECK(table.take_objections().size() == (served ? 0 : 1));
  }
}

TEST_CASE("claims: a tenant's external address is for clients outside the cluster only") {
  auto table = a_cluster();
  table.put_service(asking{.external = "203.0.113.1", .trusted = "False"}.object());
  auto ways = table.all().at(0).ways;
  REQUIRE(ways.size() == 2);
  CHECK((ways[1].for_outside && ways[1].drops));
}

TEST_CASE("claims: taking an address first does not keep it from a load balancer or a node") {
  const std::string at = "203.0.113.1";
  auto table = a_cluster();
  table.put_service(asking{.ns = "old", .external = at, .trusted = "False"}.object());
  table.put_service(asking{.ns = "new", .external = at, .trusted = "False", .year = 2021}.object());
  table.take_changes();
  CHECK(holders(table, at) == "old");
  table.put_service(asking{.ns = "real", .balancer = at, .year = 2022}.object());
  table.take_changes();
  CHECK(holders(table, at) == "real");
  table.remove_service("real/s");
  table.take_changes();
  CHECK(holders(table, at) == "old");
  table.put_node(machine("n2", at));
  CHECK(holders(table, at).empty());
}

TEST_CASE("claims: after any changes the routes are those of the last state") {
  random_source random{6};
  auto any = [&](const std::vector<std::string>& of) { return of[random.below(of.size())]; };
  auto followed = a_cluster();
  std::map<std::string, api::object> services;
  std::string second_node;
  for (int step = 0; step < 400; ++step) {
    const std::vector<std::string> places{"", "192.0.2.1", "192.0.2.2", "203.0.113.1"};
    auto ns = any({"a", "b", "c", "d"});
    if (random.chance(1, 5)) {
      followed.put_node(machine("n2", second_node = any(places)));
    } else if (random.chance(1, 4)) {
      services.erase(ns);
      followed.remove_service(ns + "/s");
    } else {
      followed.put_service(services[ns] = asking{.ns = ns,
                                                 .external = any(places),
                                                 .balancer = any(places),
                                                 .port = random.chance(1, 2) ? 80 : 30080,
                                                 .node_port = random.chance(1, 2) ? 0 : 30080,
                                                 .trusted = any({"", "True", "False"})}
                                            .object());
    }
    if (random.chance(1, 2))
      followed.take_changes();
    auto fresh = a_cluster();
    fresh.put_node(machine("n2", second_node));
    for (const auto& [name, one] : services)
      fresh.put_service(one);
    REQUIRE(followed.all() == fresh.all());
  }
}

std::size_t entries_in(const route_changes& changes) {
  std::size_t out = 0;
  for (const auto& [key, routes] : changes.services)
    for (const auto& r : *routes)
      for (const auto& w : r.ways)
        out += 1 + w.endpoints.size() + w.allowed.size();
  return out;
}

void put_large(route_table& table, const std::string& name, int ports, int endpoints,
               const std::string& more = {}, const std::string& status = "{}") {
  auto list = many(ports, R"({"name":"p#","port":#})");
  table.put_service(parsed("tenant", name,
                           R"("spec":{"clusterIP":"10.96.7.7",)" + more + R"("ports":)" + list
                             + R"(},"status":)" + status));
  table.put_slice(slice_for("tenant", name, list, many(endpoints, R"({"addresses":["@"]})")));
}

TEST_CASE("sizes: a Service that is too large keeps what fits, and is told") {
  struct row {
    int ports;
    int endpoints;
    std::string more;
    const char* told;
  };
  auto balanced = R"({"loadBalancer":{"ingress":[{"ip":"203.0.113.1"}]}})";
  for (const auto& r : std::vector<row>{
         {500, 1000, "", "Each port leads to 99 endpoints at most"},
         {200, 2, R"("externalIPs":)" + many(3000, R"("@")") + ',', "at its cluster IP only"},
         {200, 2, R"("loadBalancerSourceRanges":)" + many(3000, R"("@/32")") + ',', "IP only"},
         {13'000, 1, R"("sessionAffinity":"ClientIP",)", "It is not served"}}) {
    CAPTURE(r.told);
    auto table = a_cluster();
    put_large(table, "s", r.ports, r.endpoints, r.more, r.ports == 500 ? "{}" : balanced);
    CHECK(entries_in(table.take_changes()) <= route_table::most_per_service);
    auto told = table.take_objections();
    REQUIRE(told.size() == 1);
    CHECK(told[0].message.find(r.told) != std::string::npos);
  }
}

TEST_CASE("sizes: the Services of a namespace share one bound, and small ones are always served") {
  auto table = a_cluster();
  for (const auto* name : {"a", "b", "c", "d"})
    put_large(table, name, 50, 999);
  put_large(table, "small", 2, 3);
  auto changes = table.take_changes();
  CHECK(entries_in(changes) <= route_table::most_per_namespace + 3 * route_table::always_served);
  CHECK(changes.services.at("tenant/small")->at(1).ways[0].endpoints.size() == 3);
  CHECK(changes.services.at("tenant/c")->at(0).ways[0].endpoints.size() == 1);
  table.remove_service("tenant/a");
  CHECK(table.take_changes().services.at("tenant/c")->at(0).ways[0].endpoints.size() == 999);
}

} // namespace
} // namespace troupe::netd::claims_test
