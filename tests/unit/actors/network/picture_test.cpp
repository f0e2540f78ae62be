#include "actors/network/picture.hpp"
#include "tests/unit/actors/network/objects.hpp"

namespace troupe::network {
namespace {

using kind = picture::kind;
const netd::podnet_options n1{
  .node = "n1", .cluster_cidr = "10.244.0.0/16", .cni_file = {}, .ipam_dir = {}};

TEST_CASE("network picture: rules are known once services and slices are, and then as a whole") {
  picture p{n1};
  CHECK_FALSE(p.rules_known());
  p.note(kind::services, {added(service("web", "10.96.0.20"))}, true);
  CHECK_FALSE(p.rules_known());
  p.note(kind::slices, {}, true);
  CHECK(p.rules_known());
  auto first = p.take_rules();
  CHECK(first.whole);
  CHECK(first.services.at("default/web")->size() == 1);
  CHECK(p.take_rules().empty());
}

TEST_CASE("network picture: a whole state takes away what it does not name") {
  picture p{n1};
  p.note(kind::services, {added(service("web", "10.96.0.20")), added(service("old", "10.96.0.21"))},
         true);
  p.note(kind::slices, {added(slice("web-1", "web", "10.244.1.2"))}, true);
  (void)p.take_rules();
  p.note(kind::services, {added(service("web", "10.96.0.20"))}, true);
  p.note(kind::slices, {}, true);
  auto changes = p.take_rules();
  CHECK_FALSE(changes.whole);
  CHECK(changes.services.at("default/old")->empty());
  CHECK(changes.services.at("default/web")->at(0).ways[0].endpoints.empty());
}

TEST_CASE("network picture: what was put back comes again, below what came later") {
  picture p{n1};
  p.note(kind::services, {added(service("a", "10.96.0.20")), added(service("b", "10.96.0.21"))},
         true);
  p.note(kind::slices, {}, true);
  auto failed = p.take_rules();
  p.note(kind::services, {deleted(service("b", "10.96.0.21"))}, false);
  p.put_back(failed);
  auto again = p.take_rules();
  CHECK(again.whole);
  CHECK(again.services.at("default/a")->size() == 1);
  CHECK(again.services.at("default/b")->empty());
}

TEST_CASE("network picture: nodes with a network are told as a whole, then by their changes") {
  picture p{n1};
  const auto self = node("n1", "10.99.0.11", "10.244.1.0/24");
  const auto n2 = node("n2", "10.99.0.12", "10.244.2.0/24");
  const auto n3 = node("n3", "10.99.0.13", "");
  CHECK_FALSE(p.has_subnet());
  p.note(kind::nodes, {added(self), added(n2), added(n3)}, true);
  CHECK(p.has_subnet());
  auto first = p.take_nodes();
  CHECK((first.whole && first.nodes.size() == 2));
  p.note(kind::nodes, {added(n2), added(n3)}, false);
  CHECK(p.take_nodes().empty());
  p.note(kind::nodes, {added(node("n2", "10.99.0.22", "10.244.2.0/24"))}, false);
  auto moved = p.take_nodes();
  CHECK((!moved.whole && moved.nodes.size() == 1));
  CHECK(moved.nodes.at("n2")->address == "10.99.0.22");
  p.note(kind::nodes, {added(self)}, true);
  p.put_back(first); // below what came later
  auto again = p.take_nodes();
  CHECK((again.whole && again.nodes.at("n1") && !again.nodes.at("n2")));
}

TEST_CASE("network picture: of endpoints meant for zones this node takes those of its own") {
  picture p{n1};
  auto zoned = [](const std::string& zone) {
    auto n = std::make_shared<api::object>(*node("n1", "10.99.0.11", "10.244.1.0/24"));
    n->meta.labels["topology.kubernetes.io/zone"] = zone;
    return added(n);
  };
  p.note(kind::nodes, {zoned("a")}, true);
  p.note(kind::services, {added(service("web", "10.96.0.20"))}, true);
  auto some = [](const std::string& zone, const std::string& ip) {
    return R"({"addresses":[")" + ip + R"("],"hints":{"forZones":[{"name":")" + zone + R"("}]}})";
  };
  auto both = parsed(R"({"apiVersion":"discovery.k8s.io/v1","kind":"EndpointSlice","metadata":{
    "name":"web-1","namespace":"default","labels":{"kubernetes.io/service-name":"web"}},
    "addressType":"IPv4","ports":[{"port":8080}],"endpoints":[)"
                     + some("a", "10.244.1.2") + ',' + some("b", "10.244.2.2") + "]}");
  p.note(kind::slices, {added(both)}, true);
  auto here = [&] { return p.take_rules().services.at("default/web")->at(0).ways[0].endpoints; };
  CHECK(here() == std::vector<netd::endpoint>{{"10.244.1.2", 8080}});
  p.note(kind::nodes, {zoned("b")}, false);
  CHECK(here() == std::vector<netd::endpoint>{{"10.244.2.2", 8080}});
  p.note(kind::nodes, {zoned("c")}, false);
  CHECK(here().size() == 2);
}

} // namespace
} // namespace troupe::network
