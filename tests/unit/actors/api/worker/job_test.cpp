// A request on a master whose replica lags behind: what only the past says is not believed.
#include "actors/api/worker/worker.hpp"
#include "past_replica.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

namespace troupe::api_worker {
namespace {

using freshness = storage::get_view::freshness;

struct lagging_master {
  support::api_world world;
  past_replica state{world};
  deterministic actors;
  client::api_actor api = spawn_api(actors.at("api"), {.replica = state.spawn(actors.at("replica")),
                                                       .hub = {},
                                                       .catalog = world.catalog,
                                                       .pages = nullptr,
                                                       .set = {}});

  int code_of(api::verb v, const api::user& who) {
    auto r = support::api_world::request(v, "", "v1", "pods", "default", "p");
    r.subresource = "status";
    r.patch = api::patch_type::merge;
    r.body = R"({"status":{"phase":"Running"}})";
    r.from = who;
    auto answer = actors.ask<client::called>(api, client::call{std::move(r)});
    REQUIRE(answer);
    return answer->answer.code;
  }
};

const api::user node_1 = {.name = "system:node:n1", .groups = {"system:nodes"}, .uid = {}};
const api::user node_2 = {.name = "system:node:n2", .groups = {"system:nodes"}, .uid = {}};

TEST_CASE("api server: what a past view forbids is looked at once more at a linearizable one") {
  lagging_master m;
  auto made = m.world.post(
    "", "v1", "pods", "default",
    {{"metadata", {{"name", "p"}}},
     {"spec", {{"nodeName", "n1"}, {"containers", {{{"name", "c"}, {"image", "i"}}}}}}});
  REQUIRE(made.code == 201);
  CHECK(m.code_of(api::verb::patch, node_1) == 200);
  CHECK(m.state.asked == std::vector<freshness>{freshness::any, freshness::linearizable});
  m.state.asked.clear();
  CHECK(m.code_of(api::verb::patch, node_2) == 403);
  CHECK(m.state.asked == std::vector<freshness>{freshness::any, freshness::linearizable});
}

TEST_CASE("api server: a write without a version goes on until it succeeds") {
  lagging_master m;
  REQUIRE(m.world.post("", "v1", "configmaps", "default", {{"metadata", {{"name", "busy"}}}}).code
          == 201);
  int others = 0;
  m.state.meanwhile = [&] {
    if (others == 60)
      return;
    auto changed = m.world.patch("", "v1", "configmaps", "default", "busy", api::patch_type::merge,
                                 {{"data", {{"n", std::to_string(++others)}}}});
    REQUIRE(changed.code == 200);
  };
  auto r = support::api_world::request(api::verb::patch, "", "v1", "configmaps", "default", "busy");
  r.body = R"({"data":{"mine":"yes"}})";
  auto answer = m.actors.ask<client::called>(m.api, client::call{r}, 20s);
  REQUIRE(answer);
  CHECK(answer->answer.code == 200);
  auto stored = m.world.get("", "v1", "configmaps", "default", "busy").body["data"];
  CHECK(stored == support::json{{"mine", "yes"}, {"n", "60"}});
}

TEST_CASE("api server: a write whose worker dies has an unknown outcome, and is not refused") {
  lagging_master m;
  m.state.meanwhile = [&] { REQUIRE(m.actors.process->kill("api")); };
  auto r = support::api_world::request(api::verb::create, "", "v1", "configmaps", "default", "");
  r.body = R"({"metadata":{"name":"made"}})";
  auto began = m.actors.now();
  auto answer = m.actors.ask<client::called>(m.api, client::call{r});
  CHECK(m.world.get("", "v1", "configmaps", "default", "made").code == 200);
  REQUIRE_FALSE(answer);
  CHECK(answer.error().reason == reason::timeout);
  CHECK(m.actors.now() - began < 1s);
}

TEST_CASE("api server: who may delete a collection may delete each of its objects so") {
  lagging_master m;
  m.world.post(
    "rbac.authorization.k8s.io", "v1", "clusterroles", "",
    {{"metadata", {{"name", "sweeper"}}},
     {"rules",
      {{{"apiGroups", {""}}, {"resources", {"secrets"}}, {"verbs", {"deletecollection"}}}}}});
  m.world.post(
    "rbac.authorization.k8s.io", "v1", "clusterrolebindings", "",
    {{"metadata", {{"name", "sweeper"}}},
     {"roleRef",
      {{"apiGroup", "rbac.authorization.k8s.io"}, {"kind", "ClusterRole"}, {"name", "sweeper"}}},
     {"subjects",
      {{{"kind", "User"}, {"name", "eve"}, {"apiGroup", "rbac.authorization.k8s.io"}}}}});
  for (int i = 0; i < 40; ++i)
    m.world.post("", "v1", "secrets", "default",
                 {{"metadata", {{"name", "s" + std::to_string(i)}}}});
  m.state.past = m.world.store.view();
  auto r =
    support::api_world::request(api::verb::remove_collection, "", "v1", "secrets", "default");
  r.from = {.name = "eve", .groups = {"system:authenticated"}, .uid = {}};
  auto answer = m.actors.ask<client::called>(m.api, client::call{r}, 20s);
  REQUIRE(answer);
  CHECK_MESSAGE(answer->answer.code == 200, *answer->answer.body);
  CHECK(m.world.list("", "v1", "secrets", "default").body["items"].empty());
  r.verb = api::verb::remove;
  r.name = "s1";
  answer = m.actors.ask<client::called>(m.api, client::call{r}, 20s);
  REQUIRE(answer);
  CHECK(answer->answer.code == 403);
}

struct begin {
  using local_only = void;
};
using crowd_actor = caf::typed_actor<proto::tell<begin>>;

TEST_CASE("api server: who comes while a view is asked for shares the next one") {
  constexpr int many = 20;
  lagging_master m;
  int answered = 0;
  using pointer = kernel::self_ptr<crowd_actor, kernel::stateless>;
  auto crowd = kernel::spawn<crowd_actor, kernel::stateless>(
    m.actors.at("crowd"), [&](pointer self) -> crowd_actor::behavior_type {
      return {[&, self](const begin&) {
        auto r = support::api_world::request(api::verb::get, "", "v1", "namespaces", "", "default");
        r.options.version = revision{};
        for (int i = 0; i < many; ++i)
          self->ask(m.api, client::call{r}, 10s).then([&](const result<client::called>& c) {
            answered += c && c->answer.code == 200 ? 1 : 0;
          });
      }};
    });
  m.actors.tell(crowd, begin{});
  m.actors.settle();
  CHECK(answered == many);
  CHECK(m.state.asked.size() < many);
  CHECK(m.state.asked.back() == freshness::any);
}

TEST_CASE("api server: who gives an answer two seconds waits no longer, and gets 504") {
  support::api_world world;
  deterministic actors;
  using pointer = kernel::self_ptr<storage::replica_actor, kernel::stateless>;
  int asked = 0;
  auto leaderless = kernel::spawn<storage::replica_actor, kernel::stateless>(
    actors.at("replica"), [&](pointer) -> storage::replica_actor::behavior_type {
      auto none = [&asked] {
        ++asked;
        return kernel::answer(failure{.reason = reason::unavailable, .message = "no leader"});
      };
      return {
        [=](const storage::transact&) -> kernel::reply<storage::transacted> { return none(); },
        [=](const storage::get_view&) -> kernel::reply<storage::viewed> { return none(); },
        [=](const storage::get_view_at&) -> kernel::reply<storage::viewed> { return none(); },
        [=](const storage::get_history&) -> kernel::reply<storage::history_of> { return none(); },
        [=](const storage::get_leadership&) -> kernel::reply<storage::leadership> {
          return none();
        },
      };
    });
  auto api = spawn_api(
    actors.at("api"),
    {.replica = leaderless, .hub = {}, .catalog = world.catalog, .pages = nullptr, .set = {}});
  auto r = support::api_world::request(api::verb::get, "", "v1", "pods", "default", "p");
  r.options.timeout = 2s;
  auto began = actors.now();
  auto answer = actors.ask<client::called>(api, client::call{r}, 20s);
  REQUIRE(answer);
  CHECK(answer->answer.code == 504);
  CHECK(answer->answer.body->find("Timeout: request did not complete within the allotted timeout")
        != std::string::npos);
  CHECK(actors.now() - began <= 2s);
  CHECK(asked > 10);
  r.options.timeout = 60s; // without a leader nobody waits so long
  answer = actors.ask<client::called>(api, client::call{r}, 20s);
  REQUIRE(answer);
  CHECK(answer->answer.code == 503);
}

} // namespace
} // namespace troupe::api_worker
