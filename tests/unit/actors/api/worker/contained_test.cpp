// What throws costs one request or one object; the worker serves on.
#include "versions_world.hpp"

#include <new>

namespace troupe::api_worker {
namespace {

void store_raw(support::api_world& w, const std::string& key, const std::string& value) {
  w.store.apply({.then = {{.what = store::operation::kind::put, .key = key, .value = value}}});
}

TEST_CASE("contained: a request that throws is answered with 500, and watches go on") {
  lagging_master m;
  auto chain = std::make_shared<pipeline::admission_chain>();
  chain->plugins.push_back({.name = "Greedy", .mutate = [](pipeline::admission&) -> result<void> {
                              throw std::bad_alloc{};
                            }});
  m.api = spawn_api(m.actors.at("greedy"), {.replica = m.replica,
                                            .hub = m.hub.hub,
                                            .catalog = m.world.catalog,
                                            .pages = nullptr,
                                            .set = {},
                                            .admission = chain});
  auto watch = m.open_watch("/api/v1/namespaces?watch=true");
  REQUIRE(watch);
  auto r = support::api_world::request(api::verb::create, "", "v1", "configmaps", "default");
  r.body = R"({"metadata":{"name":"a"}})";
  auto got = m.actors.ask<client::called>(m.api, client::call{r});
  REQUIRE(got);
  CHECK(got->answer.code == 500);
  CHECK(support::api_world::read(got->answer).message()
        == "the request of admin for configmaps default/ failed: std::bad_alloc");
  CHECK(m.events(*watch, m.actors.now() + 1s).size() == 3);
}

TEST_CASE("contained: stored objects that cannot be read cost nobody else anything") {
  lagging_master m;
  m.actors.advance(1s); // the worker follows roles and flows
  for (const char* kind :
       {"flowcontrol.apiserver.k8s.io/prioritylevelconfigurations",
        "flowcontrol.apiserver.k8s.io/flowschemas", "rbac.authorization.k8s.io/clusterroles",
        "rbac.authorization.k8s.io/clusterrolebindings",
        "apiextensions.k8s.io/customresourcedefinitions"})
    store_raw(m.world, std::string{"/registry/"} + kind + "/odd.example.com",
              R"({"kind":7,"metadata":{"generation":"x"}})");
  m.arrive();
  m.actors.advance(1s);
  CHECK(m.get("/api/v1/namespaces").code == 200);
  CHECK(m.get("/apis/example.com/v1/odd").code == 404);
}

} // namespace
} // namespace troupe::api_worker
