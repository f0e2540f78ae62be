#include "config/base/random.hpp"
#include "netd/model/ended.hpp"
#include "netd/model/routes.hpp"

#include <doctest/doctest.h>

namespace troupe::netd {
namespace {

api::object made(const std::string& body) {
  auto o = api::parse_object(share(body), revision{1});
  REQUIRE(o.has_value());
  return std::move(o).value();
}

api::object service(const std::string& name, const std::string& spec) {
  return made(R"({"apiVersion":"v1","kind":"Service","metadata":{"name":")" + name
              + R"(","namespace":"default"},"spec":)" + spec + "}");
}

api::object slice(const std::string& name, const std::string& of, const std::string& ports,
                  const std::string& endpoints, const std::string& type = "IPv4") {
  return made(R"({"apiVersion":"discovery.k8s.io/v1","kind":"EndpointSlice","metadata":{"name":")"
              + name + R"(","namespace":"default","labels":{"kubernetes.io/service-name":")" + of
              + R"("}},"addressType":")" + type + R"(","ports":)" + ports + R"(,"endpoints":)"
              + endpoints + "}");
}

const std::string web_spec =
  R"({"type":"ClusterIP","clusterIP":"10.96.0.20","ports":[{"name":"http","port":80}]})";
const std::string http = R"([{"name":"http","port":8080,"protocol":"TCP"}])";

std::string up(const std::string& ip) {
  return R"({"addresses":[")" + ip + R"("],"conditions":{"ready":true}})";
}

using endpoints = std::vector<endpoint>;

TEST_CASE("routes: the endpoints of a service's slices are joined by port name and protocol") {
  route_table table;
  table.put_service(service("web", R"({"clusterIP":"10.96.0.20","ports":[
    {"name":"http","port":80,"nodePort":30080},{"name":"dns","port":53,"protocol":"UDP"}]})"));
  table.put_slice(slice("web-1", "web", http, '[' + up("10.244.1.3") + ']'));
  table.put_slice(slice(
    "web-2", "web", R"([{"name":"http","port":8081},{"name":"dns","port":5353,"protocol":"UDP"}])",
    '[' + up("10.244.1.2") + ',' + up("10.244.1.2") + ']'));
  auto all = table.all();
  REQUIRE(all.size() == 2);
  CHECK(all[0].name == "default/web:http");
  endpoints expected{{"10.244.1.2", 8081}, {"10.244.1.3", 8080}};
  CHECK(
    all[0].ways
    == std::vector<way>{{.address = "10.96.0.20", .port = 80, .endpoints = expected},
                        {.address = {}, .port = 30080, .endpoints = expected, .masquerade = true}});
  CHECK(all[1].name == "default/web:dns");
  CHECK(all[1].over == protocol::udp);
  CHECK(all[1].ways
        == std::vector<way>{
          {.address = "10.96.0.20", .port = 53, .endpoints = {{"10.244.1.2", 5353}}}});
}

TEST_CASE("routes: which endpoints count") {
  const auto* terminating =
    R"({"addresses":["10.244.1.9"],
        "conditions":{"ready":false,"serving":true,"terminating":true}})";
  const auto* gone = R"({"addresses":["10.244.1.8"],"conditions":{"ready":false}})";
  struct row {
    const char* name;
    std::string list;
    endpoints expected;
  };
  const row rows[] = {
    {"ready", '[' + up("10.244.1.1") + ']', {{"10.244.1.1", 8080}}},
    {"no condition means ready", R"([{"addresses":["10.244.1.1"]}])", {{"10.244.1.1", 8080}}},
    {"not ready", std::string{'['} + gone + ']', {}},
    {"terminating only", std::string{'['} + terminating + ',' + gone + ']', {{"10.244.1.9", 8080}}},
    {"terminating beside ready",
     std::string{'['} + terminating + ',' + up("10.244.1.1") + ']',
     {{"10.244.1.1", 8080}}},
    {"no address", R"([{"addresses":["not an address"]}])", {}},
    {"none", "null", {}},
  };
  for (const auto& r : rows) {
    CAPTURE(r.name);
    route_table table;
    table.put_service(service("web", web_spec));
    table.put_slice(slice("web-1", "web", http, r.list));
    REQUIRE(table.all().size() == 1);
    CHECK(table.all()[0].ways[0].endpoints == r.expected);
  }
}

TEST_CASE("routes: services without a cluster IP have none") {
  for (const auto* spec :
       {R"({"clusterIP":"None","ports":[{"port":80}]})", R"({"ports":[{"port":80}]})",
        R"({"clusterIP":"fd00::/64","ports":[{"port":80}]})",
        R"({"type":"ExternalName","externalName":"example.com","ports":[{"port":80}]})"}) {
    CAPTURE(spec);
    route_table table;
    table.put_service(service("web", web_spec));
    table.put_service(service("web", spec));
    CHECK(table.all().empty());
  }
  route_table table;
  table.put_service(service("web", web_spec));
  table.put_slice(slice("web-1", "web", http, '[' + up("10.244.1.1") + ']', "IPv6"));
  CHECK(table.all()[0].ways[0].endpoints.empty());
}

const std::string dual_spec = R"({"type":"LoadBalancer","clusterIP":"FD00:96::0020",
  "clusterIPs":["FD00:96::0020","10.96.0.20"],"externalIPs":["192.0.2.1","2001:db8:0::1"],
  "ports":[{"name":"http","port":80,"nodePort":30080,"protocol":"UDP"}]})";
const std::string http_by_udp = R"([{"name":"http","port":8080,"protocol":"UDP"}])";

TEST_CASE("routes: a dual-stack Service has a route for each family, with nothing of the other") {
  route_table table;
  table.put_service(service("web", dual_spec));
  table.put_slice(
    slice("web-4", "web", http_by_udp, '[' + up("10.244.1.2") + ',' + up("fd00::9") + ']'));
  table.put_slice(slice("web-6", "web", http_by_udp,
                        '[' + up("fd00:244:0::2") + ',' + up("10.244.1.9") + ']', "IPv6"));
  auto ways = [](const char* cluster_ip, const char* external, const endpoints& to) {
    return std::vector<way>{
      {cluster_ip, 80, to}, {external, 80, to, false, true}, {"", 30080, to, false, true}};
  };
  const auto all = table.all();
  REQUIRE(all.size() == 2);
  CHECK((all[0].family == ip_family::v6 && all[1].family == ip_family::v4));
  CHECK(all[0].ways == ways("fd00:96::20", "2001:db8::1", {{"fd00:244::2", 8080}}));
  CHECK(all[1].ways == ways("10.96.0.20", "192.0.2.1", {{"10.244.1.2", 8080}}));
  table.remove_slice("default/web-6");
  CHECK(table.all()[1] == all[1]);
  const endpoint gone{"fd00:244::2", 8080};
  CHECK(ended_ways(all, table.all())
        == std::set<ended_way>{
          {"fd00:96::20", 80, gone}, {"2001:db8::1", 80, gone}, {"", 30080, gone}});
}

TEST_CASE("routes: source ranges of one family close the other, if the Service has both") {
  using texts = std::vector<std::string>;
  auto allowed = [](const std::string& cluster_ips, const std::string& ranges) {
    route_table table;
    table.put_service(service(
      "web",
      R"({"clusterIP":"10.96.0.20","clusterIPs":)" + cluster_ips
        + R"(,"ports":[{"port":80}],"loadBalancerSourceRanges":)" + ranges
        + R"(},"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"},{"ip":"2001:db8::1"}]}})"));
    std::vector<texts> out;
    for (const auto& r : table.all())
      out.push_back(r.ways.at(1).allowed);
    return out;
  };
  const std::string dual = R"(["10.96.0.20","fd00:96::20"])";
  CHECK(allowed(dual, R"([" 10.0.0.0/8 ","2001:DB8::/32","2001:db8:1::/48"])")
        == std::vector<texts>{{"10.0.0.0/8"}, {"2001:db8::/32"}});
  CHECK(allowed(dual, R"(["10.0.0.0/8"])") == std::vector<texts>{{"10.0.0.0/8"}, {"::"}});
  CHECK(allowed(dual, R"(["::/0"])") == std::vector<texts>{{"0.0.0.0"}, {}});
  CHECK(allowed(dual, "[]") == std::vector<texts>{{}, {}});
  CHECK(allowed("[]", R"(["2001:db8::/32"])") == std::vector<texts>(1));
}

TEST_CASE("routes: IPv6 addresses are claimed like the others, in any spelling") {
  auto objection_to = [](const std::string& external) {
    route_table table{"here",
                      {.addresses = {"10.244.0.0/16", "10.96.0.0/12", "10.96.0.10"},
                       .on_machines = {10250},
                       .second_family = {"fd00:244::/56", "fd00:96::/112", ""}}};
    table.put_node(made(R"({"apiVersion":"v1","kind":"Node","metadata":{"name":"n"},
      "status":{"addresses":[{"address":"2001:db8:0::7"}]}})"));
    table.put_service(service("web", R"({"clusterIP":"10.96.0.20","ports":[{"port":10250}],
      "clusterIPs":["10.96.0.20","fd00:96::20"],"externalIPs":[")"
                                       + external + "\"]}"));
    table.take_changes();
    const auto found = table.take_objections();
    return found.empty() ? "" : found[0].message.substr(0, found[0].message.find(','));
  };
  CHECK(objection_to("2001:db8::1") == "");
  CHECK(objection_to("FD00:96::21") == "[fd00:96::21]:10250 is in the range of cluster IPs");
  CHECK(objection_to("fd00:244::1")
        == "[fd00:244::1]:10250 is in the range of the pods' addresses");
  CHECK(objection_to("fe80::1") == "[fe80::1]:10250 is a loopback or link-local address");
  CHECK(objection_to("2001:DB8::7")
        == "[2001:db8::7]:10250 is where a node or a master serves the cluster");
}

TEST_CASE("routes: changes name the services that differ, once") {
  route_table table;
  table.put_service(service("web", web_spec));
  table.put_service(service("other", R"({"clusterIP":"10.96.0.21","ports":[{"port":80}]})"));
  CHECK(table.take_changes().services.size() == 2);
  CHECK(table.take_changes().empty());
  table.put_slice(slice("web-1", "web", http, '[' + up("10.244.1.1") + ']'));
  auto changes = table.take_changes();
  REQUIRE(changes.services.size() == 1);
  CHECK(changes.services.at("default/web")->at(0).ways[0].endpoints
        == endpoints{{"10.244.1.1", 8080}});
  table.put_slice(slice("web-1", "web", http, '[' + up("10.244.1.1") + ']'));
  CHECK(table.take_changes().empty()); // said again
  table.put_slice(slice("x-1", "unknown", http, '[' + up("10.244.1.1") + ']'));
  CHECK(table.take_changes().empty()); // no such service
  table.remove_service("default/other");
  changes = table.take_changes();
  CHECK(changes.services.at("default/other")->empty());
  table.remove_slice("default/web-1");
  CHECK(table.take_changes().services.at("default/web")->at(0).ways[0].endpoints.empty());
}

TEST_CASE("routes: a slice that moves to another service leaves the first") {
  route_table table;
  table.put_service(service("web", web_spec));
  table.put_service(
    service("other", R"({"clusterIP":"10.96.0.21","ports":[{"name":"http","port":80}]})"));
  table.put_slice(slice("s", "web", http, '[' + up("10.244.1.1") + ']'));
  table.put_slice(slice("s", "other", http, '[' + up("10.244.1.1") + ']'));
  CHECK(table.all()[0].ways[0].endpoints.size() == 1); // default/other
  CHECK(table.all()[1].ways[0].endpoints.empty());
}

TEST_CASE("routes: ended ways are those of UDP that lead nowhere or elsewhere now") {
  service_route dns{
    .name = "kube-system/dns:",
    .over = protocol::udp,
    .ways = {
      {.address = "10.96.0.10", .port = 53, .endpoints = {{"10.244.1.2", 53}, {"10.244.1.3", 53}}},
      {.address = {}, .port = 30053, .endpoints = {{"10.244.1.2", 53}, {"10.244.1.3", 53}}}}};
  auto after = dns;
  for (auto& w : after.ways)
    w.endpoints = {{"10.244.1.3", 53}, {"10.244.1.4", 53}};
  CHECK(ended_ways({dns}, {after})
        == std::set<ended_way>{{"10.96.0.10", 53, {"10.244.1.2", 53}},
                               {"", 30053, {"10.244.1.2", 53}}});
  CHECK(ended_ways({dns}, {}).size() == 4);
  CHECK(ended_ways({dns}, {dns}).empty());
  // Who sent before there was an endpoint has a flow to nobody.
  auto empty = dns;
  for (auto& w : empty.ways)
    w.endpoints = {};
  std::set<ended_way> begun{{"10.96.0.10", 53, {}}, {"", 30053, {}}};
  CHECK(ended_ways({empty}, {dns}) == begun);
  CHECK(ended_ways({}, {dns}) == begun);
  dns.over = protocol::tcp;
  CHECK(ended_ways({dns}, {}).empty());
  CHECK(ended_ways({}, {dns}).empty());
}

TEST_CASE("a TCP endpoint has departed when no way leads to it any more") {
  endpoint a{"10.244.1.2", 80};
  endpoint b{"10.244.1.3", 80};
  auto to = [](std::vector<endpoint> inner, std::vector<endpoint> outer, protocol over) {
    return std::vector<service_route>{
      {.name = "web", .over = over, .ways = {{"10.96.0.20", 80, inner}, {"", 30080, outer}}}};
  };
  auto both = to({a, b}, {a}, protocol::tcp);
  CHECK(departed(both, to({b}, {}, protocol::tcp)) == std::set{a});
  CHECK(departed(both, to({b}, {a}, protocol::tcp)).empty());
  CHECK(departed(both, to({a, b}, {a}, protocol::udp)) == std::set{a, b});
  CHECK(departed(to({a}, {a}, protocol::udp), {}).empty());
  CHECK(departed({}, both).empty());
}

/// One endpoint on this node ("here") and one elsewhere, or only the latter.
std::vector<service_route> routes_here(const std::string& spec, const std::string& status = "{}",
                                       bool any_here = true) {
  route_table table{"here"};
  table.put_service(made(
    R"({"apiVersion":"v1","kind":"Service","metadata":{"name":"web","namespace":"default"},"spec":)"
    + spec + R"(,"status":)" + status + "}"));
  auto on = [](const std::string& ip, const std::string& node) {
    return R"({"addresses":[")" + ip + R"("],"nodeName":")" + node + R"("})";
  };
  table.put_slice(slice("web-1", "web", http,
                        '[' + (any_here ? on("10.244.1.1", "here") + ',' : std::string{})
                          + on("10.244.2.2", "there") + ']'));
  return table.all();
}

const endpoints local{{"10.244.1.1", 8080}};
const endpoints both{{"10.244.1.1", 8080}, {"10.244.2.2", 8080}};
const endpoints remote{{"10.244.2.2", 8080}};

TEST_CASE("routes: what the fields of a Service mean") {
  struct row {
    const char* what;
    std::string spec; // beside clusterIP and ports
    std::string status;
    bool any_here;
    std::vector<way> beside; // the cluster IP's way
  };
  const std::string node_port = R"("type":"NodePort",)";
  const row rows[] = {
    {"external addresses",
     R"("externalIPs":["192.0.2.1","fd00::1"],)",
     "{}",
     true,
     {{.address = "192.0.2.1", .port = 80, .endpoints = both, .masquerade = true}}},
    {"a load balancer's address, but not a proxy's",
     R"("type":"LoadBalancer",)",
     R"({"loadBalancer":{"ingress":[{"ip":"192.0.2.1"},{"ip":"192.0.2.2","ipMode":"Proxy"},{"hostname":"x"}]}})",
     true,
     {{.address = "192.0.2.1", .port = 80, .endpoints = both, .masquerade = true}}},
    {"who may use it",
     R"("type":"LoadBalancer","loadBalancerSourceRanges":["10.1.0.0/16","10.0.0.0/8","192.0.2.9/32"],)",
     R"({"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}})",
     true,
     {{.address = "192.0.2.1",
       .port = 80,
       .endpoints = both,
       .masquerade = true,
       .allowed = {"10.0.0.0/8", "192.0.2.9"}}}},
    {"everybody may",
     R"("type":"LoadBalancer","loadBalancerSourceRanges":["0.0.0.0/0","10.0.0.0/8"],)",
     R"({"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}})",
     true,
     {{.address = "192.0.2.1", .port = 80, .endpoints = both, .masquerade = true}}},
    {"externalTrafficPolicy: Local",
     R"("externalIPs":["192.0.2.1"],"externalTrafficPolicy":"Local",)",
     "{}",
     true,
     {{.address = "192.0.2.1", .port = 80, .endpoints = local, .for_outside = true, .drops = true},
      {.address = "192.0.2.1", .port = 80, .endpoints = both}}},
    {"externalTrafficPolicy: Local, nobody here",
     R"("externalIPs":["192.0.2.1"],"externalTrafficPolicy":"Local",)",
     "{}",
     false,
     {{.address = "192.0.2.1", .port = 80, .endpoints = {}, .for_outside = true, .drops = true},
      {.address = "192.0.2.1", .port = 80, .endpoints = remote}}},
  };
  for (const auto& r : rows) {
    CAPTURE(r.what);
    auto all =
      routes_here("{" + r.spec + R"("clusterIP":"10.96.0.20","ports":[{"name":"http","port":80}]})",
                  r.status, r.any_here);
    REQUIRE(all.size() == 1);
    CHECK(all[0].ways[0].endpoints == (r.any_here ? both : remote));
    CHECK(std::vector<way>(all[0].ways.begin() + 1, all[0].ways.end()) == r.beside);
  }
}

TEST_CASE("routes: internalTrafficPolicy: Local serves by this node's endpoints, or not at all") {
  const std::string spec =
    R"({"internalTrafficPolicy":"Local","clusterIP":"10.96.0.20","ports":[{"name":"http","port":80}]})";
  auto all = routes_here(spec);
  CHECK(
    all[0].ways
    == std::vector<way>{{.address = "10.96.0.20", .port = 80, .endpoints = local, .drops = true}});
  all = routes_here(spec, "{}", false);
  CHECK(all[0].ways
        == std::vector<way>{{.address = "10.96.0.20", .port = 80, .endpoints = {}, .drops = true}});
}

TEST_CASE("routes: session affinity and its timeout") {
  auto seconds = [](const std::string& fields) {
    return routes_here("{" + fields + R"("clusterIP":"10.96.0.20","ports":[{"port":80}]})")[0]
      .sticky_seconds;
  };
  CHECK(seconds("") == 0);
  CHECK(seconds(R"("sessionAffinity":"None",)") == 0);
  CHECK(seconds(R"("sessionAffinity":"ClientIP",)") == 10800);
  CHECK(
    seconds(
      R"("sessionAffinity":"ClientIP","sessionAffinityConfig":{"clientIP":{"timeoutSeconds":9}},)")
    == 9);
}

TEST_CASE("routes: a load balancer is told how many endpoints this node has") {
  const std::string spec =
    R"({"type":"LoadBalancer","externalTrafficPolicy":"Local","healthCheckNodePort":32000,"clusterIP":"10.96.0.20","ports":[{"port":80}]})";
  CHECK(routes_here(spec)[0].health == health_port{32000, 1});
  CHECK(routes_here(spec, "{}", false)[0].health == health_port{32000, 0});
}

TEST_CASE("routes: hints for zones and nodes count when all endpoints have them") {
  struct row {
    const char* what;
    std::string first; // hints of an endpoint elsewhere and of one in another zone
    std::string second;
    endpoints expected;
  };
  const std::string mine = R"({"forZones":[{"name":"a"}]})";
  const std::string other = R"({"forZones":[{"name":"b"}]})";
  const endpoints one{{"10.244.1.1", 8080}};
  const endpoints two{{"10.244.1.1", 8080}, {"10.244.2.2", 8080}};
  const row rows[] = {
    {"by zone", mine, other, one},
    {"one has none", mine, "{}", two},
    {"none for this zone", other, other, two},
    {"by node first", R"({"forNodes":[{"name":"here"}],"forZones":[{"name":"b"}]})",
     R"({"forNodes":[{"name":"x"}],"forZones":[{"name":"a"}]})", one},
  };
  for (const auto& r : rows) {
    CAPTURE(r.what);
    route_table table{"here"};
    table.set_zone("a");
    table.put_service(service("web", web_spec));
    auto hinted = [](const std::string& ip, const std::string& hints) {
      return R"({"addresses":[")" + ip + R"("],"hints":)" + hints + "}";
    };
    table.put_slice(
      slice("web-1", "web", http,
            '[' + hinted("10.244.1.1", r.first) + ',' + hinted("10.244.2.2", r.second) + ']'));
    CHECK(table.all()[0].ways[0].endpoints == r.expected);
  }
}

TEST_CASE("routes: changes added up in any pieces are the whole") {
  random_source random{3};
  for (int round = 0; round < 50; ++round) {
    route_table table;
    route_changes sum;
    for (int step = 0; step < 40; ++step) {
      auto n = std::to_string(random.below(4));
      switch (random.below(4)) {
      case 0:
        table.put_service(service("s" + n, R"({"clusterIP":"10.96.0.)" + n
                                             + R"(","ports":[{"name":"http","port":80}]})"));
        break;
      case 1: table.remove_service("default/s" + n); break;
      case 2:
        table.put_slice(slice("e" + std::to_string(random.below(6)), "s" + n, http,
                              '[' + up("10.244.1." + std::to_string(random.below(9))) + ']'));
        break;
      default: table.remove_slice("default/e" + std::to_string(random.below(6)));
      }
      if (random.chance(1, 3))
        sum.add(table.take_changes());
    }
    sum.add(table.take_changes());
    std::vector<service_route> joined;
    for (const auto& [key, routes] : sum.services)
      joined.insert(joined.end(), routes->begin(), routes->end());
    CHECK(joined == table.all());
  }
}

} // namespace
} // namespace troupe::netd
