// The chain of admission plugins, and those whose rule takes more than one request or is off by
// default.
#include "objects.hpp"

#include <doctest/doctest.h>

namespace troupe::admission {
namespace {

using namespace support;
using api::patch_type;
using api::verb;

TEST_CASE("admission: the chain is Kubernetes' order, and every name may be switched") {
  std::vector<std::string> names;
  for (const auto& p : known_plugins())
    names.push_back(p.name);
  CHECK(names.front() == "NamespaceLifecycle");
  CHECK(names.back() == "ResourceQuota");
  auto all = make_chain({"AlwaysPullImages"}, {"LimitRanger"});
  REQUIRE(all);
  auto has = [&](const char* name) {
    return std::any_of(all->plugins.begin(), all->plugins.end(),
                       [&](const auto& p) { return p.name == name; });
  };
  CHECK(has("AlwaysPullImages"));
  CHECK_FALSE(has("LimitRanger"));
  CHECK_FALSE(has("ExtendedResourceToleration"));
  CHECK(make_chain({"Nonsense"}, {}).error().message.find("unknown plugin Nonsense")
        != std::string::npos);
  CHECK_FALSE(make_chain({"EventRateLimit"}, {})); // named, not built
}

TEST_CASE("admission: a name that switches nothing is taken, and said so") {
  CHECK(make_chain({}, {"RBACEscalation"})); // once a plugin; nothing switches it off
  auto said = warnings_of({"ValidatingAdmissionWebhook", "AlwaysPullImages"}, {"RBACEscalation"});
  REQUIRE(said.size() == 1);
  CHECK(said[0].find("RBACEscalation is not switched off") != std::string::npos);
  CHECK(warnings_of({"AlwaysPullImages"}, {"LimitRanger"}).empty());
}

TEST_CASE("admission: of many objects that were read only some are predicates") {
  api_world w;
  for (int i = 0; i < 200; ++i)
    make(w, R"({"kind":"StorageClass","metadata":{"name":"c)" + std::to_string(i)
              + R"("},"provisioner":"p"})");
  auto r = api_world::request(verb::create, "", "v1", "persistentvolumeclaims", "default");
  auto body = json::parse(claim());
  body["metadata"]["name"] = "c";
  r.body = body.dump();
  auto step = w.step_of(r);
  REQUIRE(std::holds_alternative<pipeline::write>(step));
  CHECK(std::get<pipeline::write>(step).what.when.size() < 64); // etcd takes 128
}

TEST_CASE("AlwaysPullImages: every container's image is pulled anew") {
  api_world w;
  w.admission =
    *make_chain({"AlwaysPullImages", "ExtendedResourceToleration", "DenyServiceExternalIPs"}, {});
  auto done = make(w, pod({}, R"(,"imagePullPolicy":"Never")"));
  CHECK(done.body["spec"]["containers"][0]["imagePullPolicy"] == "Always");
  auto gpu = json::parse(asking(R"("example.com/gpu":"1")", R"("example.com/gpu":"1")"));
  gpu["metadata"]["name"] = "gpu";
  auto tolerant = make(w, gpu.dump());
  REQUIRE_MESSAGE(tolerant.code == 201, tolerant.text);
  CHECK(tolerant.body["spec"]["tolerations"][2]["key"] == "example.com/gpu");
  auto service = make(w, R"({"kind":"Service","spec":{"externalIPs":["1.2.3.4"],
    "ports":[{"port":80}]}})");
  CHECK(service.code == 403);
  CHECK(service.message().find("Use of external IPs is denied by admission control.")
        != std::string::npos);
}

TEST_CASE("PersistentVolumeClaimResize: bound claims of a class that allows it may grow") {
  api_world w;
  make(w, R"({"kind":"StorageClass","metadata":{"name":"grows"},"provisioner":"p",
    "allowVolumeExpansion":true})");
  make(w, slow_class);
  auto grow = [&](const char* of, bool bound) {
    auto c = json::parse(claim(std::string{R"(,"storageClassName":")"} + of + "\""));
    c["metadata"]["name"] = std::string{of} + (bound ? "-bound" : "");
    auto made = make(w, c.dump());
    REQUIRE(made.code == 201);
    if (bound)
      w.patch("", "v1", "persistentvolumeclaims", "default", made.name(), patch_type::merge,
              json::parse(R"({"status":{"phase":"Bound"}})"), "status");
    return w.patch("", "v1", "persistentvolumeclaims", "default", made.name(), patch_type::merge,
                   json::parse(R"({"spec":{"resources":{"requests":{"storage":"2Gi"}}}})"));
  };
  CHECK(grow("grows", true).code == 200);
  CHECK(grow("grows", false).message().find("Only bound persistent volume claims can be expanded")
        != std::string::npos);
  CHECK(grow("slow", true).message().find("must support resize") != std::string::npos);
}

TEST_CASE("PodTopologyLabels: a bound pod shows where its node stands") {
  api_world w;
  make(w, R"({"kind":"Node","metadata":{"name":"n","labels":{
    "topology.kubernetes.io/zone":"z1","topology.kubernetes.io/region":"r1","other":"x"}}})");
  make(w, pod());
  auto r = api_world::request(verb::create, "", "v1", "pods", "default", "p");
  r.subresource = "binding";
  r.body = R"({"target":{"name":"n"}})";
  REQUIRE(w.run(r).code == 201);
  auto labels = w.get("", "v1", "pods", "default", "p").body["metadata"]["labels"];
  CHECK(labels
        == json{{"topology.kubernetes.io/zone", "z1"}, {"topology.kubernetes.io/region", "r1"}});
}

TEST_CASE("NamespaceLifecycle: what a cluster cannot do without stays") {
  api_world w;
  CHECK(w.remove("", "v1", "namespaces", "", "kube-system").message()
        == "namespaces \"kube-system\" is forbidden: this namespace may not be deleted");
}

} // namespace
} // namespace troupe::admission
