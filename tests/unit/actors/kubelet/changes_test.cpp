// Pods that change while they run: resizes and restart rules; and what they need of pulls and
// pages.
#include "actors/kubelet/pod/huge_pages.hpp"
#include "actors/kubelet/pod/resize.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

#include <random>

namespace troupe::kubelet::testing {
namespace {

const std::string one_cpu = R"("containers":[{"name":"a","image":"x:1",
  "resources":{"requests":{"cpu":"1"},"limits":{"memory":"1Gi"}}}])";

void want_cpus(node& n, const std::string& name, std::uint64_t cpus) {
  auto object = n.api->objects.at("pods/default/" + name);
  object["metadata"]["generation"] = object["metadata"].value("generation", 1) + 1;
  object["spec"]["containers"][0]["resources"]["requests"]["cpu"] = std::to_string(cpus);
  n.api->put("pods", object);
}

std::uint64_t cpus_in_force(node& n, const std::string& name) {
  std::int64_t shares = 0;
  (*n.runtime)->inspect("uid-" + name, [&](const result<runtime::pod_state>& r) {
    shares = r->containers.at(0).resources.value_or(runtime::resources{}).cpu_shares;
  });
  n.until([&] { return shares != 0; });
  return static_cast<std::uint64_t>(shares / 1024);
}

TEST_CASE("resize: whatever is wished and whenever the kubelet dies, pods get what fits") {
  for (std::uint32_t seed = 1; seed <= 4; ++seed) {
    CAPTURE(seed);
    std::mt19937 dice(seed);
    node n; // of 4 processors
    std::map<std::string, std::uint64_t> wished{{"p", 1}, {"q", 1}};
    n.create("p", one_cpu);
    n.create("q", one_cpu);
    REQUIRE(n.until([&] { return n.phase("p") == "Running" && n.phase("q") == "Running"; }));
    for (int turn = 0; turn < 15; ++turn) {
      const auto* who = dice() % 2 == 0 ? "p" : "q";
      want_cpus(n, who, wished[who] = 1 + dice() % 5);
      if (dice() % 3 == 0) {
        n.until([left = dice() % 40]() mutable { return left-- == 0; }, 1s);
        REQUIRE(n.world.process->kill("kubelet/work/manager"));
      }
      n.world.advance(20s);
      auto together = cpus_in_force(n, "p") + cpus_in_force(n, "q");
      CHECK(together <= 4);
      for (const auto& one : wished) {
        auto has = cpus_in_force(n, one.first);
        CHECK((has == one.second || together - has + one.second > 4));
        CHECK(n.condition(one.first, "PodResizePending").empty() == (has == one.second));
        CHECK(n.condition(one.first, "PodResizeInProgress").empty());
        CHECK(n.container(one.first)["resources"]["requests"]["cpu"] == std::to_string(has));
        CHECK(n.container(one.first)["restartCount"] == 0);
      }
    }
  }
}

TEST_CASE("resize: a request that the runtime knows nothing of restarts too, if the policy says") {
  for (auto restarts : {false, true}) {
    auto p = make_pod(one_cpu);
    p.containers[0].restarts_for_memory = restarts;
    auto wanted = p;
    wanted.containers[0].requests.memory_bytes = 1 << 20;
    auto seen = picture().sandbox().running("a").state;
    resizing known;
    grant(p, sizes_of(wanted), seen, known);
    CHECK(p == wanted);
    CHECK(std::holds_alternative<kill_container>(plan_resize(p, seen, known).front()) == restarts);
  }
}

TEST_CASE("restart rules: which exit restarts whom, though the kubelet dies on the way") {
  struct row {
    const char* action;
    const char* test;
    int code;
    int own_restarts;
    int other_restarts;
  };
  for (const auto& r :
       {row{"Restart", "In", 42, 1, 0}, row{"Restart", "In", 1, 0, 0},
        row{"Restart", "NotIn", 42, 0, 0}, row{"Restart", "NotIn", 0, 1, 0},
        row{"RestartAllContainers", "In", 42, 1, 1}, row{"RestartAllContainers", "In", 1, 0, 0}})
    for (auto dies : {1200ms, 1700ms, 2200ms}) { // while b stops, while i runs, afterwards
      node n({.behave = [&](const runtime::container_config& c, const auto&) {
        if (c.name == "a" && c.attempt == 0)
          return fake::behaviour{.runs = 500ms, .exit_code = r.code};
        return c.ends ? fake::behaviour{.runs = 500ms} : fake::behaviour{.on_term = 500ms};
      }});
      json rule = {{"action", r.action}, {"exitCodes", {{"operator", r.test}, {"values", {42}}}}};
      CAPTURE(rule.dump());
      n.create("p", R"("restartPolicy":"Never","initContainers":[{"name":"i","image":"x:1"}],
        "containers":[{"name":"b","image":"x:1"},{"name":"a","image":"x:1","restartPolicyRules":[)"
                      + rule.dump() + "]}]");
      n.world.advance(dies);
      REQUIRE(n.world.process->kill("kubelet/work/manager"));
      n.world.advance(30s);
      CHECK(n.container("p", 0)["restartCount"] == r.own_restarts);
      CHECK(n.container("p", 1)["restartCount"] == r.other_restarts);
      CHECK(n.api->status("p")["initContainerStatuses"][0]["restartCount"] == r.other_restarts);
      CHECK(n.container("p", 1)["ready"] == true);
      CHECK(n.condition("p", "AllContainersRestarting").empty());
    }
}

TEST_CASE("pulls: as many at once as the node is told, and one for all pods of an image") {
  node n({.pull = 10s}, engine::pulls{2});
  for (std::string name : {"x1", "x2", "y1", "z1"}) {
    n.create(name, R"("containers":[{"name":"a","image":")" + name.substr(0, 1) + R"("}])");
    n.world.advance(1s);
  }
  n.world.advance(11s);
  for (const auto* name : {"x1", "x2", "y1"})
    CHECK(n.phase(name) == "Running");
  CHECK(n.phase("z1") == "Pending");
  CHECK(n.until([&] { return n.phase("z1") == "Running"; }, 10s));
}

TEST_CASE("huge pages: none of a size that was not asked for; a volume has one size") {
  auto p = make_pod(R"("containers":[{"name":"a","image":"x:1",
    "resources":{"limits":{"hugepages-2Mi":"4Mi","hugepages-1Gi":"1Gi"}}}])");
  CHECK(page_limits(p.containers[0].limits, {}, {.page_sizes = {64 << 10, 2 << 20, 1 << 30}})
        == std::map<std::string, std::int64_t>{{"64KB", 0}, {"2MB", 4 << 20}, {"1GB", 1 << 30}});
  runtime::directory_to_make made;
  CHECK_FALSE(back_with_pages(p, {.medium = "HugePages"}, made));
  CHECK_FALSE(back_with_pages(p, {.medium = "HugePages-64Ki"}, made));
  REQUIRE(back_with_pages(p, {.medium = "HugePages-2Mi"}, made));
  CHECK(made == runtime::directory_to_make{.size_limit = 4 << 20, .page_bytes = 2 << 20});
}

} // namespace
} // namespace troupe::kubelet::testing
