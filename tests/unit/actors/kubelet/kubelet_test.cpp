#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace {

using namespace troupe;
using namespace troupe::kubelet;
using namespace troupe::kubelet::testing;
using json = nlohmann::json;

} // namespace

TEST_CASE("kubelet: a node registers, becomes Ready and renews its lease") {
  node n;
  REQUIRE(n.until(
    [&] {
      const auto* found = n.api->find("nodes//n1");
      return found != nullptr && found->contains("status");
    },
    2s));
  const auto& status = (*n.api->find("nodes//n1"))["status"];
  for (const auto& c : status["conditions"])
    CHECK(c["status"] == (c["type"] == "Ready" ? "True" : "False"));
  CHECK(status["capacity"]["cpu"] == "4");
  CHECK(status["addresses"][0]["address"] == "10.99.2.1");
  REQUIRE(n.until([&] { return n.api->find("leases/kube-node-lease/n1") != nullptr; }, 1s));
  auto renewed = (*n.api->find("leases/kube-node-lease/n1"))["spec"]["renewTime"];
  n.world.advance(11s);
  CHECK((*n.api->find("leases/kube-node-lease/n1"))["spec"]["renewTime"] != renewed);
}

TEST_CASE("kubelet: a node that another marked Unknown says again that it is Ready") {
  node n;
  auto ready = [&] {
    const auto* found = n.api->find("nodes//n1");
    if (found == nullptr || !found->contains("status"))
      return std::string{};
    for (const auto& c : (*found)["status"]["conditions"])
      if (c["type"] == "Ready")
        return c["status"].get<std::string>();
    return std::string{};
  };
  auto mark = [&] {
    auto marked = *n.api->find("nodes//n1");
    for (auto& c : marked["status"]["conditions"])
      c["status"] = "Unknown";
    n.api->put("nodes", std::move(marked));
  };
  REQUIRE(n.until([&] { return ready() == "True"; }, 5s));
  for (int i = 0; i < 6; ++i) { // at any look
    n.world.advance(2min + i * 10s);
    mark();
    n.node_version->set(static_cast<revision>(n.api->version));
    CHECK_MESSAGE(n.until([&] { return ready() == "True"; }, 11s), "the watch has shown it");
    n.world.advance(2min + i * 10s);
    n.api->forbids = [](const api::request& asked) { return asked.resource == "leases"; };
    n.world.advance(40s);
    n.api->forbids = nullptr;
    n.world.advance(5s);
    mark();
    CHECK_MESSAGE(n.until([&] { return ready() == "True"; }, 11s), "its lease had a gap");
    n.world.advance(2min + i * 10s);
    mark();
    CHECK_MESSAGE(n.until([&] { return ready() == "True"; }, 61s), "nothing has told of it");
  }
}

TEST_CASE("kubelet: a projected token is there before its container, and renewed at four fifths") {
  node n;
  n.api->gives_tokens = false;
  n.create("p", R"("serviceAccountName":"robot","containers":[{"name":"a","image":"x:1"}],)"
                R"("volumes":[{"name":"t","projected":{"sources":[{"serviceAccountToken":)"
                R"({"path":"token","expirationSeconds":600}}]}}])");
  REQUIRE(n.until([&] { return n.told("FailedMount"); }));
  CHECK(n.until([&] { return n.phase("p") == "Pending"; }, 1s));
  n.api->gives_tokens = true;
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  constexpr auto file = "/nowhere/pods/uid-p/volumes/t/token";
  auto first = n.machine->at(file);
  CHECK(first.starts_with("token-"));
  n.world.advance(470s);
  CHECK(n.machine->at(file) == first);
  n.world.advance(25s);
  auto second = n.machine->at(file);
  CHECK(second.starts_with("token-"));
  CHECK(second != first);
  n.api->gives_tokens = false; // while the API cannot give one, the old one stays
  n.world.advance(490s);
  CHECK(n.machine->at(file) == second);
  CHECK(n.phase("p") == "Running");
}

TEST_CASE("kubelet: quiet nodes write their lease and nothing else") {
  node n;
  n.create("p", plain);
  n.world.advance(1min);
  auto patched = [&](const char* what) { return n.api->requests[what]; };
  auto pods = patched("patch pods/status");
  auto nodes = patched("patch nodes/status");
  n.world.advance(4min);
  CHECK(patched("patch pods/status") == pods);
  CHECK(patched("patch nodes/status") - nodes <= 1);
  CHECK(patched("patch leases") >= 29);
}

TEST_CASE("kubelet: a pod goes from bound to Running and Ready, and says so") {
  node n({.sandbox_start = 100ms});
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }, 5s));
  CHECK(n.condition("p", "Ready") == "True");
  CHECK(n.condition("p", "PodScheduled") == "True");
  auto c = n.container("p");
  CHECK(c["ready"] == true);
  CHECK(c["restartCount"] == 0);
  CHECK(c["state"].contains("running"));
  CHECK(c["containerID"].get<std::string>().starts_with("simulated://"));
  auto status = n.api->status("p");
  CHECK(status["podIP"].get<std::string>().starts_with("10.88."));
  CHECK(status["hostIP"] == "10.99.2.1");
  CHECK(status["qosClass"] == "BestEffort");
  n.world.advance(2s);
  for (const auto* reason : {"Pulling", "Pulled", "Created", "Started"})
    CHECK_MESSAGE(n.told(reason), reason);
}

TEST_CASE("kubelet: deletion ends the containers with grace, then the object, then all remains") {
  node n({.behave = [](const auto&, const auto&) {
    return fake::behaviour{.on_term = 3s, .term_code = 0};
  }});
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.api->remove_pod("p", 30, n.world.now());
  n.world.advance(2s);
  CHECK(n.phase("p") == "Running");
  CHECK(n.told("Killing"));
  n.world.advance(2s);
  CHECK(n.api->find("pods/default/p") == nullptr);
  n.world.advance(2s);
  CHECK(n.inventory() == runtime::inventory{});
}

TEST_CASE("kubelet: a deleted pod goes only after its status has said that it ended") {
  node n;
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  std::string last_phase;
  n.api->before = [&](const api::request& asked) {
    if (asked.verb == api::verb::remove)
      last_phase = n.phase("p");
  };
  n.api->takes_status = false;
  n.api->remove_pod("p", 1, n.world.now());
  n.world.advance(10s);
  CHECK(n.api->find("pods/default/p") != nullptr);
  n.api->takes_status = true;
  REQUIRE(n.until([&] { return n.api->find("pods/default/p") == nullptr; }));
  CHECK(last_phase == "Failed");
}

TEST_CASE("kubelet: a shorter grace takes effect at once") {
  node n({.behave = [](const auto&, const auto&) { return fake::behaviour{.on_term = 1h}; }});
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.api->remove_pod("p", 300, n.world.now());
  n.world.advance(10s);
  REQUIRE(n.api->find("pods/default/p") != nullptr);
  n.api->remove_pod("p", 1, n.world.now());
  n.world.advance(3s);
  CHECK(n.api->find("pods/default/p") == nullptr);
}

TEST_CASE("kubelet: a crashing container is restarted ever later and says CrashLoopBackOff") {
  node n({.behave = [](const auto&, const auto&) {
    return fake::behaviour{.runs = 1s, .exit_code = 2};
  }});
  n.create("p", plain);
  REQUIRE(n.until([&] {
    auto status = n.api->status("p");
    return status.contains("containerStatuses")
           && status["containerStatuses"][0]["state"].contains("waiting")
           && status["containerStatuses"][0]["state"]["waiting"]["reason"] == "CrashLoopBackOff";
  }));
  CHECK(n.container("p")["restartCount"] == 1);
  CHECK(n.container("p")["lastState"]["terminated"]["exitCode"] == 2);
  CHECK(n.phase("p") == "Running");
  CHECK(n.condition("p", "Ready") == "False");
  n.world.advance(9s);
  CHECK(n.container("p")["restartCount"] == 1);
  n.world.advance(2s); // ten seconds after its end it was started again
  CHECK(n.container("p")["restartCount"] == 2);
  n.world.advance(10s);
  CHECK(n.container("p")["restartCount"] == 2);
  n.world.advance(15s);
  CHECK(n.container("p")["restartCount"] == 3);
  CHECK(n.told("BackOff"));
}

TEST_CASE("kubelet: jobs succeed or fail, and stay that way") {
  node n({.behave = [](const auto& c, const auto&) {
    return fake::behaviour{.runs = 2s, .exit_code = c.image == "bad:1" ? 3 : 0};
  }});
  n.create("good", plain + R"(,"restartPolicy":"Never")");
  n.create("bad", R"("containers":[{"name":"a","image":"bad:1"}],"restartPolicy":"Never")");
  REQUIRE(n.until([&] { return n.phase("good") == "Succeeded" && n.phase("bad") == "Failed"; }));
  CHECK(n.container("good")["state"]["terminated"]["reason"] == "Completed");
  for (const auto* name : {"good", "bad"})
    CHECK(n.api->status(name).value("podIP", "").starts_with("10.88."));
  CHECK(n.container("bad")["state"]["terminated"]["reason"] == "Error");
  n.world.advance(2min);
  CHECK(n.container("bad")["restartCount"] == 0);
  for (const auto& s : n.inventory().sandboxes)
    CHECK(s.state == runtime::sandbox_state::not_ready);
}

TEST_CASE("kubelet: an image that is not there shows ImagePullBackOff, and runs once it is") {
  auto there = std::make_shared<bool>(false);
  node n({.can_pull = [there](const std::string&) { return *there; }});
  n.create("p", plain);
  auto waiting = [&] {
    auto status = n.api->status("p");
    return status.contains("containerStatuses") ? status["containerStatuses"][0]["state"]
                                                    .value("waiting", json::object())
                                                    .value("reason", "")
                                                : "";
  };
  CHECK(n.until([&] { return waiting() == "ErrImagePull"; }));
  CHECK(n.until([&] { return waiting() == "ImagePullBackOff"; }));
  CHECK(n.phase("p") == "Pending");
  *there = true;
  CHECK(n.until([&] { return n.phase("p") == "Running"; }));
}

TEST_CASE("kubelet: a pod waits for the ConfigMap that it names") {
  node n;
  n.create("p", R"("containers":[{"name":"a","image":"x:1","env":[{"name":"K","valueFrom":)"
                R"({"configMapKeyRef":{"name":"c","key":"k"}}}]}])");
  REQUIRE(n.until([&] {
    auto status = n.api->status("p");
    return status.contains("containerStatuses")
           && status["containerStatuses"][0]["state"]["waiting"]["reason"]
                == "CreateContainerConfigError";
  }));
  CHECK(n.container("p")["state"]["waiting"]["message"] == "configmap \"c\" not found");
  n.api->put("configmaps", json::parse(R"({"apiVersion":"v1","kind":"ConfigMap","metadata":)"
                                       R"({"name":"c","namespace":"default"},"data":{"k":"v"}})"));
  CHECK(n.until([&] { return n.phase("p") == "Running"; }));
}

TEST_CASE("kubelet: the sandbox's death restarts the pod, a container's death only it") {
  node n;
  n.create("p", R"("containers":[{"name":"a","image":"x:1"},{"name":"b","image":"x:1"}])");
  REQUIRE(n.until([&] { return n.condition("p", "Ready") == "True"; }));
  auto all = n.inventory();
  auto a = std::find_if(all.containers.begin(), all.containers.end(),
                        [](const auto& c) { return c.name == "a"; });
  (*n.runtime)->end(a->id, 1);
  n.world.advance(1s);
  CHECK(n.container("p", 0)["restartCount"] == 1);
  CHECK(n.container("p", 1)["restartCount"] == 0);
  auto address = n.api->status("p")["podIP"];
  (*n.runtime)->lose_sandbox(all.sandboxes[0].id);
  REQUIRE(n.until([&] {
    return n.api->status("p").contains("podIP") && n.api->status("p")["podIP"] != address
           && n.condition("p", "Ready") == "True";
  }));
  CHECK(n.container("p", 1)["restartCount"] == 1);
  CHECK(n.until([&] { return n.told("SandboxChanged"); }));
}

TEST_CASE("kubelet: probes decide on readiness and on restarts") {
  auto ready = std::make_shared<bool>(false);
  auto alive = std::make_shared<bool>(true);
  node n({.exec = [ready, alive](const auto&, const std::vector<std::string>& command) {
    auto good = command[0] == "ready" ? *ready : *alive;
    return runtime::exec_outcome{good ? 0 : 1, {}, {}};
  }});
  n.create("p", R"("containers":[{"name":"a","image":"x:1",)"
                R"("readinessProbe":{"exec":{"command":["ready"]},"periodSeconds":1},)"
                R"("livenessProbe":{"exec":{"command":["alive"]},"periodSeconds":1,)"
                R"("failureThreshold":2}}],"terminationGracePeriodSeconds":0)");
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.world.advance(5s);
  CHECK(n.condition("p", "Ready") == "False");
  *ready = true;
  CHECK(n.until([&] { return n.condition("p", "Ready") == "True"; }, 3s));
  *alive = false;
  CHECK(n.until([&] { return n.container("p")["restartCount"] == 1; }, 5s));
  CHECK(n.told("Unhealthy"));
  *alive = true;
  CHECK(n.until([&] { return n.condition("p", "Ready") == "True"; }, 30s));
}

TEST_CASE("kubelet: a pod that another marked as not ready is ready again, at any second") {
  node n;
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.condition("p", "Ready") == "True"; }));
  for (int i = 0; i < 3; ++i) {
    auto pod = *n.api->find("pods/default/p");
    for (auto& c : pod["status"]["conditions"])
      if (c["type"] == "Ready") { // as the node controller does when the node is out of sight
        c["status"] = "False";
        c["reason"] = "NodeNotReady";
      }
    n.api->put("pods", pod);
    CHECK(n.until([&] { return n.condition("p", "Ready") == "True"; }, 1s));
    for (const auto& c : (*n.api->find("pods/default/p"))["status"]["conditions"])
      CHECK_FALSE(c.contains("reason"));
    n.world.advance(700ms * i);
  }
  auto told = n.api->requests["patch pods/status"];
  n.world.advance(10s);
  CHECK(n.api->requests["patch pods/status"] == told);
}

TEST_CASE("kubelet: what a runtime lost while its actor was down is noticed at once") {
  node n;
  n.create("p", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  n.world.advance(2s);
  REQUIRE(n.world.process->kill("kubelet/engine")); // the simulated runtime forgets all
  n.world.advance(8s);                              // far below the period of looking anyway
  CHECK(n.inventory().containers.size() == 1);
  CHECK(n.condition("p", "Ready") == "True");
}

TEST_CASE("kubelet: what does not fit is refused with the numbers") {
  node n;
  auto big = R"("containers":[{"name":"a","image":"x:1","resources":{"requests":{"cpu":"3"}}}])";
  n.create("first", big);
  REQUIRE(n.until([&] { return n.phase("first") == "Running"; }));
  n.create("second", big);
  REQUIRE(n.until([&] { return n.phase("second") == "Failed"; }));
  CHECK(n.api->status("second")["reason"] == "OutOfcpu");
  CHECK(n.api->status("second")["message"]
        == "Node didn't have enough resource: cpu, requested: 3000, used: 3000, capacity: 4000");
}

TEST_CASE("kubelet: a restarted kubelet adopts what runs and ends what nobody knows") {
  node n;
  n.create("p", plain);
  n.create("q", plain);
  REQUIRE(n.until([&] { return n.phase("p") == "Running" && n.phase("q") == "Running"; }));
  auto before = n.inventory();
  // The manager dies, and with it all workers; meanwhile q is deleted.
  REQUIRE(n.world.process->kill("kubelet/work/manager"));
  n.api->subscribers.clear();
  n.api->objects.erase("pods/default/q");
  n.world.advance(20s);
  auto after = n.inventory();
  REQUIRE(after.containers.size() == 1);
  CHECK(std::count(before.containers.begin(), before.containers.end(), after.containers[0]) == 1);
  CHECK(n.phase("p") == "Running");
  CHECK(n.container("p")["restartCount"] == 0);
}

TEST_CASE("kubelet: any of its actors may die; pods do not notice") {
  node n;
  for (const auto* name : {"a", "b", "c"})
    n.create(name, plain);
  n.world.advance(2s);
  auto before = n.inventory();
  for (const auto& path :
       {"kubelet/node", "kubelet/recorder", "kubelet/work/manager", "kubelet/work/pods"}) {
    CAPTURE(path);
    REQUIRE(n.world.process->kill(path));
    n.world.advance(30s);
    CHECK(n.inventory() == before);
  }
  n.api->remove_pod("a", 1, n.world.now());
  n.world.advance(20s);
  CHECK(n.api->find("pods/default/a") == nullptr);
  CHECK(n.inventory().containers.size() == 2);
}

TEST_CASE("kubelet: a simulated pod that must not be root runs, and its init containers end") {
  node n({.behave = [](const runtime::container_config& c, const auto&) {
    return fake::behaviour{.runs = c.ends ? std::optional(0ns) : std::nullopt};
  }});
  n.create("p", plain + R"(,"securityContext":{"runAsNonRoot":true},
    "initContainers":[{"name":"first","image":"x:1"},
                      {"name":"beside","image":"x:1","restartPolicy":"Always"}])");
  REQUIRE(n.until([&] { return n.condition("p", "Ready") == "True"; }));
  n.world.advance(10s);
  CHECK(n.phase("p") == "Running");
  CHECK(n.container("p")["restartCount"] == 0);
  auto init = n.api->status("p")["initContainerStatuses"]; // by name
  CHECK(init.at(0)["state"].contains("running"));
  CHECK(init.at(1)["state"].contains("terminated"));
}
