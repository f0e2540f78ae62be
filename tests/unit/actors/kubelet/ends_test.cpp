// How pods end: whatever they are at, in the time that was asked for.
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace {

using namespace troupe;
using namespace troupe::kubelet::testing;

/// A container that does not mind TERM.
fake::options stubborn(duration takes = 1h) {
  return {
    .behave = [takes](const auto&, const auto&) { return fake::behaviour{.on_term = takes}; }};
}

bool runs_something(node& n) {
  auto all = n.inventory();
  return std::any_of(all.containers.begin(), all.containers.end(),
                     [](const auto& c) { return c.state == runtime::container_state::running; });
}

} // namespace

TEST_CASE("kubelet: TERM comes first, also when a pod is deleted by force") {
  for (auto forgotten : {false, true}) {
    CAPTURE(forgotten);
    node n(stubborn(600ms));
    n.create("p", plain);
    REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
    if (forgotten)
      n.api->erase("pods/default/p");
    else
      n.api->remove_pod("p", 0, n.world.now());
    n.world.advance(400ms);
    CHECK(runs_something(n)); // it is writing its last words
    n.world.advance(2s);
    CHECK(n.inventory() == runtime::inventory{});
  }
}

TEST_CASE("kubelet: a sandbox that cannot be stopped is told of, and stopped later") {
  node n({.sandbox_stop = 5s});
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.api->remove_pod("p", 30, n.world.now());
  n.world.advance(2s);
  CHECK_FALSE(n.told("FailedKillPod"));
  (*n.runtime)->set_away(true);
  CHECK(n.until([&] { return n.told("FailedKillPod"); }));
  (*n.runtime)->set_away(false);
  n.world.advance(2min);
  CHECK(n.inventory() == runtime::inventory{});
}

TEST_CASE("kubelet: a deletion does not wait for the step under way") {
  struct row {
    const char* what;
    std::string spec;
    fake::options with;
  };
  const auto hooked = [](const char* hook) {
    return R"("containers":[{"name":"a","image":"x:1","lifecycle":{")" + std::string(hook)
           + R"(":{"sleep":{"seconds":500}}}}],"terminationGracePeriodSeconds":500)";
  };
  for (const auto& r :
       {row{"a postStart hook", hooked("postStart"), stubborn()},
        row{"an image", plain, {.pull = 9min}}, row{"a sandbox", plain, {.sandbox_start = 3min}},
        row{"a container's start", plain, {.behave = [](const auto&, const auto&) {
              return fake::behaviour{.start = 90s};
            }}}})
    for (auto forgotten : {false, true}) {
      CAPTURE(r.what);
      CAPTURE(forgotten);
      node n(r.with);
      n.create("p", r.spec);
      n.world.advance(10s);
      if (forgotten)
        n.api->erase("pods/default/p");
      else
        n.api->remove_pod("p", 3, n.world.now());
      n.world.advance(10s);
      CHECK(n.api->find("pods/default/p") == nullptr);
      CHECK_FALSE(runs_something(n));
      n.world.advance(4min);
      CHECK(n.inventory() == runtime::inventory{});
    }
}

TEST_CASE("kubelet: a shorter grace counts at once, whoever began to stop the container") {
  auto hook = std::string(R"("lifecycle":{"preStop":{"sleep":{"seconds":400}}})");
  auto probe = std::string(R"("livenessProbe":{"tcpSocket":{"port":1},"periodSeconds":1})");
  for (const auto& more : {hook, probe, hook + "," + probe}) {
    CAPTURE(more);
    node n(stubborn());
    auto probed = more.find("Probe") != std::string::npos;
    n.machine->answer = [](const auto&) { return failure{reason::unavailable, "refused"}; };
    n.create("p", R"("containers":[{"name":"a","image":"x:1",)" + more
                    + R"(}],"terminationGracePeriodSeconds":500)");
    REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
    n.world.advance(10s);
    if (!probed)
      n.api->remove_pod("p", 500, n.world.now());
    n.world.advance(20s);
    REQUIRE(n.told("Killing"));
    REQUIRE(runs_something(n));
    n.api->remove_pod("p", 2, n.world.now());
    n.world.advance(5s);
    CHECK(n.api->find("pods/default/p") == nullptr);
  }
}

TEST_CASE("kubelet: who drains is probed for readiness, and for nothing else") {
  auto ready = std::make_shared<bool>(true);
  auto with = stubborn(25s);
  with.exec = [ready](const auto&, const std::vector<std::string>& command) {
    return runtime::exec_outcome{command[0] == "ready" && *ready ? 0 : 1, {}, {}};
  };
  node n(with);
  n.create("p", R"("containers":[{"name":"a","image":"x:1",)"
                R"("readinessProbe":{"exec":{"command":["ready"]},"periodSeconds":1},)"
                R"("livenessProbe":{"exec":{"command":["alive"]},"initialDelaySeconds":5,)"
                R"("periodSeconds":1}}])");
  REQUIRE(n.until([&] { return n.condition("p", "Ready") == "True"; }, 4s));
  n.api->remove_pod("p", 30, n.world.now());
  n.world.advance(2s);
  CHECK(n.condition("p", "Ready") == "True");
  *ready = false;
  n.world.advance(5s);
  CHECK(n.condition("p", "Ready") == "False");
  n.world.advance(15s);
  CHECK(n.api->find("pods/default/p") != nullptr);
  n.world.advance(10s);
  CHECK(n.api->find("pods/default/p") == nullptr);
}

TEST_CASE("kubelet: a new worker keeps what probes had found, and goes on probing") {
  auto passing = std::make_shared<std::set<std::string>>(std::set<std::string>{"up", "ready"});
  node n({.exec = [passing](const auto&, const std::vector<std::string>& command) {
    return runtime::exec_outcome{passing->contains(command[0]) ? 0 : 1, {}, {}};
  }});
  n.create("p", R"("containers":[{"name":"a","image":"x:1",)"
                R"("startupProbe":{"exec":{"command":["up"]},"periodSeconds":1},)"
                R"("readinessProbe":{"exec":{"command":["ready"]},"periodSeconds":1,)"
                R"("successThreshold":3}}])");
  auto unready = [&] { return n.condition("p", "Ready") != "True"; };
  REQUIRE(n.until([&] { return !unready(); }));
  passing->erase("up"); // as a server does whose page for the start is gone afterwards
  for (const auto* path : {"kubelet/work/pods", "kubelet/work/manager"}) {
    CAPTURE(path);
    REQUIRE(n.world.process->kill(path));
    CHECK_FALSE(n.until(unready, 30s));
    CHECK(n.container("p")["restartCount"] == 0);
  }
  passing->clear();
  REQUIRE(n.until(unready, 5s));
  REQUIRE(n.world.process->kill("kubelet/work/manager"));
  CHECK_FALSE(n.until([&] { return !unready(); }, 30s));
}

TEST_CASE("kubelet: a probe that cannot be tried says nothing") {
  node n;
  n.create("p", R"("containers":[{"name":"a","image":"x:1",)"
                R"("livenessProbe":{"exec":{"command":["true"]},"periodSeconds":1}}])");
  REQUIRE(n.until([&] { return n.condition("p", "Ready") == "True"; }));
  (*n.runtime)->set_away(true);
  n.world.advance(30s);
  (*n.runtime)->set_away(false);
  n.world.advance(30s);
  CHECK(n.container("p")["restartCount"] == 0);
  CHECK(n.told("Unhealthy"));
}

TEST_CASE("kubelet: the Node's labels decide, as they are when the pod comes") {
  node n;
  REQUIRE(n.until([&] { return n.api->find("nodes//n1") != nullptr; }));
  n.create("early", plain + R"(,"nodeSelector":{"beta.kubernetes.io/os":"linux"})");
  CHECK(n.until([&] { return n.phase("early") == "Running"; }));
  auto labelled = *n.api->find("nodes//n1");
  labelled["metadata"]["labels"]["disktype"] = "ssd";
  n.api->put("nodes", labelled);
  n.create("fits", plain + R"(,"nodeSelector":{"disktype":"ssd"})");
  n.create("not", plain + R"(,"nodeSelector":{"disktype":"tape"})");
  CHECK(n.until([&] { return n.phase("fits") == "Running" && n.phase("not") == "Failed"; }));
  CHECK(n.api->status("not")["reason"] == "NodeAffinity");
}

TEST_CASE("kubelet: a pod waits for the Node that cannot be read yet") {
  node n;
  REQUIRE(n.until([&] { return n.api->find("nodes//n1") != nullptr; }));
  auto away = *n.api->find("nodes//n1");
  n.api->objects.erase("nodes//n1");
  n.create("p", plain + R"(,"nodeSelector":{"kubernetes.io/os":"linux"})");
  n.create("q", plain + R"(,"nodeSelector":{"kubernetes.io/os":"linux"})");
  n.api->erase("pods/default/q");
  CHECK(n.until([&] { return n.phase("p") == "Running"; }));
}

TEST_CASE("kubelet: a container's termination message is in its status") {
  node n({.behave = [](const auto&, const auto&) {
    return fake::behaviour{.runs = 1s, .exit_code = 2};
  }});
  n.machine->words = "out of \xff ink";
  n.create("p", plain + R"(,"restartPolicy":"Never")");
  REQUIRE(n.until([&] { return n.phase("p") == "Failed"; }));
  CHECK(n.container("p")["state"]["terminated"]["message"] == "out of \xef\xbf\xbd ink");
}

TEST_CASE("kubelet: with a removed container goes its log") {
  node n({.behave = [](const auto&, const auto&) {
    return fake::behaviour{.runs = 1s, .exit_code = 2};
  }});
  n.create("p", plain);
  REQUIRE(n.until(
    [&] { return n.phase("p") == "Running" && n.container("p")["restartCount"] == 3; }, 5min));
  n.world.advance(2s);
  REQUIRE(n.machine->removed_logs.size() >= 1);
  CHECK(n.machine->removed_logs[0].ends_with("default_p_uid-p/a/0.log"));
}

TEST_CASE("kubelet: a node without memory sends a pod away") {
  node n;
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.machine->facts_of.memory_available = 50U << 20;
  REQUIRE(n.until([&] { return n.phase("p") == "Failed"; }));
  CHECK(n.api->status("p")["reason"] == "Evicted");
  CHECK(n.told("Evicted"));
  CHECK(n.condition("p", "DisruptionTarget") == "True");
  n.machine->facts_of.memory_available = 1U << 30;
  n.world.advance(4min);
  n.create("early", plain);
  n.world.advance(2min);
  CHECK(n.api->status("early")["message"] == "The node had condition: [MemoryPressure]. ");
  n.create("late", plain);
  CHECK(n.until([&] { return n.phase("late") == "Running"; }));
}

TEST_CASE("kubelet: a pod that was being sent away does not come back with the next kubelet") {
  node n({.sandbox_stop = 5s});
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.machine->facts_of.memory_available = 50U << 20;
  REQUIRE(n.until([&] { return n.condition("p", "DisruptionTarget") == "True"; }));
  n.machine->facts_of.memory_available = 1U << 30;
  REQUIRE(n.phase("p") == "Running");
  REQUIRE(n.world.process->kill("kubelet/work/manager"));
  REQUIRE(n.until([&] { return n.phase("p") == "Failed"; }));
  CHECK(n.api->status("p")["reason"] == "Evicted");
  CHECK(n.condition("p", "DisruptionTarget") == "True");
  CHECK(n.container("p")["restartCount"] == 0);
}
