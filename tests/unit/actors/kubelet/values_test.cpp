#include "actors/kubelet/node/status.hpp"
#include "actors/kubelet/pod/environment.hpp"
#include "actors/kubelet/pod/status.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace {

using namespace troupe;
using namespace troupe::kubelet;
using namespace troupe::kubelet::testing;
using json = nlohmann::json;

json status(const pod& p, const runtime::pod_state& seen, const memory& known = {},
            const json& before = nullptr, instant now = epoch) {
  return status_of(p, seen, known, plan_pod(p, seen, known, now), {"10.99.2.1", "containerd"},
                   before, now);
}

std::string condition(const json& status, const std::string& type, const char* field = "status") {
  for (const auto& c : status["conditions"])
    if (c["type"] == type)
      return c.value(field, "");
  return "";
}

result<scope> variables_of(const pod& p, const container& c, const references& known,
                           const std::vector<service>& services, const surroundings& around) {
  auto room = allowance::of_container();
  return environment_of(p, c, known, services, around, room);
}

std::string value(const scope& env, const std::string& name) {
  for (const auto& [key, text] : env.all())
    if (key == name)
      return text;
  return "(none)";
}

} // namespace

TEST_CASE("phase: Kubernetes' words for every mix of containers") {
  auto two = R"("containers":[{"name":"a","image":"x"},{"name":"b","image":"x"}],"restartPolicy":)";
  auto always = make_pod(two + std::string(R"("Always")"));
  auto on_failure = make_pod(two + std::string(R"("OnFailure")"));
  auto never = make_pod(two + std::string(R"("Never")"));
  auto both = picture().sandbox().running("a").running("b");
  auto half = picture().sandbox().running("a");
  auto good = picture().sandbox().exited("a", 0).exited("b", 0);
  auto mixed = picture().sandbox().exited("a", 0).exited("b", 1);
  auto one_left = picture().sandbox().running("a").exited("b", 1);
  struct row {
    const char* what;
    const pod& p;
    const picture& seen;
    const char* phase;
  };
  for (const auto& r :
       {row{"nothing", always, picture(), "Pending"}, row{"both run", always, both, "Running"},
        row{"one has not begun", always, half, "Pending"},
        row{"both ended well", always, good, "Running"},
        row{"both ended well", on_failure, good, "Succeeded"},
        row{"both ended well", never, good, "Succeeded"},
        row{"one failed", always, mixed, "Running"},
        row{"one failed", on_failure, mixed, "Running"}, row{"one failed", never, mixed, "Failed"},
        row{"one failed, one runs", never, one_left, "Running"}}) {
    CAPTURE(r.what);
    CHECK(phase_of(r.p, r.seen, {}) == r.phase);
  }
}

TEST_CASE("status: what has not begun waits in the right words") {
  auto s = status(one(), picture().sandbox());
  CHECK(s["containerStatuses"][0]["state"]["waiting"]["reason"] == "ContainerCreating");
  CHECK(s["containerStatuses"][0]["image"] == "x:1");
  CHECK(s["podIP"] == "10.244.1.2");
  auto init = make_pod(R"("initContainers":[{"name":"i","image":"x"}],)"
                       R"("containers":[{"name":"a","image":"x"}])");
  s = status(init, picture().sandbox().running("i"));
  CHECK(s["containerStatuses"][0]["state"]["waiting"]["reason"] == "PodInitializing");
  CHECK(s["initContainerStatuses"][0]["state"].contains("running"));
  CHECK(condition(s, "Initialized") == "False");
  CHECK(condition(s, "Initialized", "message") == "containers with incomplete status: [i]");
  CHECK(condition(s, "PodReadyToStartContainers") == "True");
}

TEST_CASE("status: readiness is the probe's word, and every container's") {
  auto p = make_pod(R"("containers":[{"name":"a","image":"x","readinessProbe":{"tcpSocket":)"
                    R"({"port":80}}},{"name":"b","image":"x"}])");
  auto seen = picture().sandbox().running("a").running("b");
  auto s = status(p, seen);
  CHECK(condition(s, "Ready") == "False");
  CHECK(condition(s, "Ready", "message") == "containers with unready status: [a]");
  memory known;
  known.ready[id("a")] = true;
  CHECK(condition(status(p, seen, known), "Ready") == "True");
  known.ready[id("a")] = false;
  CHECK(condition(status(p, seen, known), "ContainersReady") == "False");
}

TEST_CASE("status: a crash loop waits, and shows how it ended last") {
  memory known;
  known.crash["a"] = {10s, epoch};
  auto s = status(one(), picture().sandbox().exited("a", 137, epoch, 3), known);
  const auto& c = s["containerStatuses"][0];
  CHECK(c["state"]["waiting"]["reason"] == "CrashLoopBackOff");
  CHECK(c["lastState"]["terminated"]["exitCode"] == 137);
  CHECK(c["restartCount"] == 3);
  CHECK(c["containerID"] == "containerd://a-3");
  auto running = picture().sandbox().exited("a", 2, epoch, 0).running("a", 1);
  s = status(one(), running);
  CHECK(s["containerStatuses"][0]["lastState"]["terminated"]["exitCode"] == 2);
}

TEST_CASE("status: a container that got lost has ended only if there is no next one") {
  auto seen = picture().sandbox().running("a");
  seen.state.containers[0].state = runtime::container_state::unknown;
  auto p = one(R"(,"restartPolicy":"Never")");
  CHECK(status(one(), seen)["containerStatuses"][0]["state"].contains("waiting"));
  CHECK(status(p, seen)["containerStatuses"][0]["state"].contains("terminated"));
  memory known;
  known.ended = waiting{"Evicted", {}};
  CHECK(status(p, seen, known)["containerStatuses"][0]["state"]["terminated"]["reason"]
        == "ContainerStatusUnknown");
}

TEST_CASE("status: conditions keep the time of their last turn, and those of others stay") {
  auto seen = picture().sandbox().running("a");
  auto first = status(one(), seen);
  first["conditions"].push_back({{"type", "example.com/gate"}, {"status", "True"}});
  auto later = status(one(), seen, {}, first, epoch + 1h);
  CHECK(condition(later, "Ready", "lastTransitionTime") == api::format_time(epoch));
  CHECK(condition(later, "example.com/gate") == "True");
  auto down = status(one(), picture().sandbox().exited("a", 1), {}, later, epoch + 2h);
  CHECK(condition(down, "Ready", "lastTransitionTime") == api::format_time(epoch + 2h));
  CHECK(condition(down, "PodScheduled", "lastTransitionTime") == api::format_time(epoch));
}

TEST_CASE("status: readiness gates must be True, whoever sets them") {
  auto p = one(R"(,"readinessGates":[{"conditionType":"example.com/gate"}])");
  auto seen = picture().sandbox().running("a");
  CHECK(condition(status(p, seen), "Ready", "reason") == "ReadinessGatesNotReady");
  CHECK(condition(status(p, seen), "ContainersReady") == "True");
  json before = {{"conditions", {{{"type", "example.com/gate"}, {"status", "True"}}}}};
  CHECK(condition(status(p, seen, {}, before), "Ready") == "True");
}

TEST_CASE("status: a pod that was refused has a reason and no containers") {
  memory known;
  known.ended = waiting{"OutOfcpu", "too big"};
  auto s = status(one(), {}, known);
  CHECK(s["phase"] == "Failed");
  CHECK(s["reason"] == "OutOfcpu");
  CHECK_FALSE(s.contains("containerStatuses"));
}

TEST_CASE("environment: literals see what stands before them") {
  auto p = make_pod(R"("containers":[{"name":"a","image":"x","env":[{"name":"A","value":"1"},)"
                    R"({"name":"B","value":"$(A)-$$(A)-$(NO)-$("},)"
                    R"({"name":"A","value":"2"}]}])");
  auto env = variables_of(p, p.containers[0], {}, {}, {});
  REQUIRE(env);
  CHECK(value(*env, "B") == "1-$(A)-$(NO)-$(");
  CHECK(value(*env, "A") == "2");
}

TEST_CASE("environment: fields, resources, keys") {
  auto p = make_pod(
    R"("containers":[{"name":"a","image":"x","resources":{"limits":{"cpu":"1500m"}},"env":[)"
    R"({"name":"NS","valueFrom":{"fieldRef":{"fieldPath":"metadata.namespace"}}},)"
    R"({"name":"IP","valueFrom":{"fieldRef":{"fieldPath":"status.podIP"}}},)"
    R"({"name":"CPU","valueFrom":{"resourceFieldRef":{"resource":"limits.cpu"}}},)"
    R"({"name":"MEM","valueFrom":{"resourceFieldRef":{"resource":"limits.memory","divisor":"1Mi"}}},)"
    R"({"name":"K","valueFrom":{"configMapKeyRef":{"name":"c","key":"k"}}},)"
    R"({"name":"O","valueFrom":{"secretKeyRef":{"name":"s","key":"k","optional":true}}}],)"
    R"("envFrom":[{"prefix":"P_","configMapRef":{"name":"c"}}]}])");
  surroundings around{"n1", "10.99.2.1", {"10.244.1.2"}, {4000, 8LL << 30, 0}};
  references known = {{{false, "c"}, {{"k", "v"}}}};
  auto env = variables_of(p, p.containers[0], known, {}, around);
  REQUIRE_MESSAGE(env, env.error().message);
  CHECK(value(*env, "NS") == "default");
  CHECK(value(*env, "IP") == "10.244.1.2");
  CHECK(value(*env, "CPU") == "2");
  CHECK(value(*env, "MEM") == "8192");
  CHECK(value(*env, "K") == "v");
  CHECK(value(*env, "P_k") == "v");
  CHECK(value(*env, "O") == "(none)");
  CHECK(needed(p) == std::set<reference>{{false, "c"}, {true, "s"}});
  env = variables_of(p, p.containers[0], {}, {}, around);
  CHECK(env.error().message == "configmap \"c\" not found");
  env = variables_of(p, p.containers[0], {{{false, "c"}, {}}}, {}, around);
  CHECK(env.error().message == "couldn't find key k in ConfigMap default/c");
}

TEST_CASE("environment: the Services of the namespace, and always the API's") {
  std::vector<service> all = {{"default", "kubernetes", "10.96.0.1", {{"https", "TCP", 443}}},
                              {"default", "my-db", "10.96.0.9", {{"", "TCP", 5432}}},
                              {"default", "headless", "None", {{"", "TCP", 1}}},
                              {"other", "far", "10.96.0.8", {{"", "TCP", 1}}}};
  auto env = variables_of(one(), one().containers[0], {}, all, {});
  CHECK(value(*env, "KUBERNETES_SERVICE_HOST") == "10.96.0.1");
  CHECK(value(*env, "KUBERNETES_SERVICE_PORT_HTTPS") == "443");
  CHECK(value(*env, "MY_DB_PORT_5432_TCP") == "tcp://10.96.0.9:5432");
  CHECK(value(*env, "MY_DB_PORT_5432_TCP_ADDR") == "10.96.0.9");
  CHECK(value(*env, "FAR_SERVICE_HOST") == "(none)");
  CHECK(value(*env, "HEADLESS_SERVICE_HOST") == "(none)");
  auto quiet = one(R"(,"enableServiceLinks":false)");
  env = variables_of(quiet, quiet.containers[0], {}, all, {});
  CHECK(value(*env, "MY_DB_SERVICE_HOST") == "(none)");
  CHECK(value(*env, "KUBERNETES_SERVICE_HOST") == "10.96.0.1");
}

TEST_CASE("node: a pod's request is its most demanding moment") {
  auto p =
    make_pod(R"("initContainers":[{"name":"i","image":"x","resources":{"requests":)"
             R"({"cpu":"3"}}},{"name":"s","image":"x","restartPolicy":"Always","resources":)"
             R"({"requests":{"cpu":"1"}}}],"containers":[{"name":"a","image":"x","resources":)"
             R"({"requests":{"cpu":"500m"}}},{"name":"b","image":"x","resources":)"
             R"({"limits":{"cpu":"250m"}}}])");
  CHECK(requests_of(p).cpu_milli == 3000);
  p.init.erase(p.init.begin());
  CHECK(requests_of(p).cpu_milli == 1750);
}

TEST_CASE("node: not Ready says why, and only turns change the status") {
  node_settings settings;
  settings.name = "n1";
  node_reading reading;
  reading.machine = {.cpus = 2, .memory_bytes = 4ULL << 30, .memory_available = 2ULL << 30};
  reading.health = {true, false, {}, "cni plugin not initialized"};
  auto first = node_status(settings, reading, nullptr, epoch);
  CHECK(condition(first, "Ready") == "False");
  CHECK(condition(first, "Ready", "message")
        == "container runtime network not ready: cni plugin not initialized");
  reading.health.network_ready = true;
  auto second = node_status(settings, reading, first, epoch + 1s);
  CHECK(condition(second, "Ready") == "True");
  CHECK(differs(first, second));
  CHECK(second["capacity"]["memory"] == "4Gi"); // as the API stores it
  auto third = node_status(settings, reading, second, epoch + 1h);
  CHECK_FALSE(differs(second, third));
  auto stored = second;
  REQUIRE(stored.erase("images") == 1); // empty
  CHECK_FALSE(differs(stored, third));
  stored["images"] = json::parse(R"([{"names":["gone"]}])");
  CHECK(differs(stored, third));
  CHECK(condition(third, "Ready", "lastTransitionTime") == api::format_time(epoch + 1s));
  CHECK(condition(third, "Ready", "message") == "kubelet is posting ready status");
  reading.machine.bridges_filtered = false;
  auto fourth = node_status(settings, reading, third, epoch + 1h);
  CHECK(condition(fourth, "Ready") == "True");
  CHECK(condition(fourth, "Ready", "message").find("br_netfilter is missing") != std::string::npos);
  reading.network = "the pod network cannot be set up: no gateway";
  for (auto up : {true, false}) {
    reading.health.network_ready = up;
    auto told = condition(node_status(settings, reading, fourth, epoch), "Ready", "message");
    CHECK(told.ends_with("; the pod network cannot be set up: no gateway"));
  }
  reading.pressed.memory = true;
  CHECK(condition(node_status(settings, reading, third, epoch), "MemoryPressure") == "True");
}
