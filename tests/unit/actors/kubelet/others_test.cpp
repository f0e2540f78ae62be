// What others do beside a kubelet, or fail to do: runtimes, registries, controllers, the network.
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace {

using namespace troupe;
using namespace troupe::kubelet::testing;

std::string ready_message(const node& n) {
  const auto* found = n.api->find("nodes//n1");
  if (found != nullptr && found->contains("status"))
    for (const auto& c : (*found)["status"]["conditions"])
      if (c["type"] == "Ready")
        return c["message"];
  return "";
}

/// As a controller of its own sets it.
void set_gate(small_api& api, const char* status) {
  auto pod = *api.find("pods/default/p");
  auto& conditions = pod["status"]["conditions"];
  std::erase_if(conditions.get_ref<json::array_t&>(),
                [](const json& c) { return c["type"] == "example.com/gate"; });
  conditions.push_back({{"type", "example.com/gate"}, {"status", status}});
  api.put("pods", std::move(pod));
}

} // namespace

TEST_CASE("kubelet: the Node says what of its network cannot be set up, as long as it is so") {
  node n;
  REQUIRE(n.until([&] { return ready_message(n) == "kubelet is posting ready status"; }));
  n.network->set("no gateway");
  CHECK(n.until([&] { return ready_message(n).ends_with("; no gateway"); }, 15s));
  n.network->set({});
  CHECK(n.until([&] { return ready_message(n) == "kubelet is posting ready status"; }, 15s));
}

TEST_CASE("kubelet: images come together, or one at a time where the node is told so") {
  for (auto how : {engine::pulls::together, engine::pulls::one_by_one}) {
    node n({.pull = 10s}, how);
    n.create("p", R"("containers":[{"name":"a","image":"x:1"}])");
    n.create("q", R"("containers":[{"name":"a","image":"y:1"}])");
    auto running = [&] { return (n.phase("p") == "Running") + (n.phase("q") == "Running"); };
    n.world.advance(15s);
    CHECK(running() == (how == engine::pulls::together ? 2 : 1));
    n.world.advance(10s);
    CHECK(running() == 2);
  }
}

TEST_CASE("kubelet: a pull may take hours, and keeps nobody waiting once its pod is gone") {
  node n({.pull = 90min}, engine::pulls::one_by_one);
  n.create("p", R"("containers":[{"name":"a","image":"x:1"}])");
  n.world.advance(1min);
  n.create("q", R"("containers":[{"name":"a","image":"y:1"}])");
  n.api->remove_pod("p", 0, n.world.now());
  n.world.advance(91min);
  CHECK(n.phase("q") == "Running");
  CHECK_FALSE(n.told("Failed"));
}

TEST_CASE("kubelet: a log that the runtime does not open anew gets its name back") {
  for (auto away : {false, true}) {
    CAPTURE(away);
    node n;
    n.create("p", plain);
    n.machine->long_logs = {"uid-p"};
    stream::rotated_log log{"c1", "/logs/a/0.log", "/logs/a/0.log.1"};
    auto moved = false;
    n.machine->rotate = [&] {
      if (std::exchange(moved, true))
        return std::vector<stream::rotated_log>{};
      (*n.runtime)->set_away(away);
      return std::vector{log};
    };
    n.world.advance(15s);
    REQUIRE(moved);
    CHECK(n.machine->restored == (away ? std::vector{log} : std::vector<stream::rotated_log>{}));
  }
}

TEST_CASE("kubelet: a hook is content with any answer, a probe is not") {
  node n;
  n.machine->answer = [](const runtime::net_check& what) { // whoever answers 404
    return what.any_status ? result<void>() : failure{.message = "statuscode: 404"};
  };
  n.create("p", R"("containers":[{"name":"a","image":"x:1",)"
                R"("lifecycle":{"postStart":{"httpGet":{"path":"/none","port":80}}},)"
                R"("readinessProbe":{"httpGet":{"path":"/none","port":80},"periodSeconds":1}}])");
  REQUIRE(n.until([&] { return n.told("Unhealthy"); }));
  n.world.advance(10s);
  CHECK_FALSE(n.told("FailedPostStartHook"));
  CHECK(n.container("p")["restartCount"] == 0);
  CHECK(n.container("p")["state"].contains("running"));
  CHECK(n.condition("p", "Ready") == "False");
}

TEST_CASE("kubelet: a readiness gate that is set while a status is under way stays") {
  node n;
  n.create("p", plain + R"(,"readinessGates":[{"conditionType":"example.com/gate"}])");
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  set_gate(*n.api, "False");
  n.world.advance(5s);
  REQUIRE(n.condition("p", "Ready") == "False");
  auto met = false;
  n.api->before = [&](const api::request& asked) {
    if (met || asked.resource != "pods" || asked.subresource != "status")
      return;
    met = true; // this status was made when the gate was closed
    set_gate(*n.api, "True");
  };
  (*n.runtime)->end(n.inventory().containers.at(0).id, 1);
  REQUIRE(n.until([&] { return met; }));
  CHECK(n.until([&] { return n.condition("p", "Ready") == "True"; }));
  CHECK(n.condition("p", "example.com/gate") == "True");
}
