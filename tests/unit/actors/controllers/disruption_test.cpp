#include "actors/controllers/disruption/plan.hpp"
#include "actors/controllers/disruption/spared.hpp"
#include "config/base/random.hpp"
#include "tests/support/world.hpp"

#include <doctest/doctest.h>

namespace troupe::disruption {
namespace {

namespace of = control::of;
using nlohmann::json;
using tests::world;

const std::string ns = "a";

void put_budget(world& w, const json& spec) {
  w.put(budgets, {{"metadata", {{"name", "b"}, {"namespace", ns}}}, {"spec", spec}});
}

/// A pod whose controller has the uid `owner`; empty: it has none.
void put_pod(world& w, const std::string& name, bool ready, const std::string& owner = "set") {
  json meta{{"name", name}, {"namespace", ns}, {"labels", {{"app", "web"}}}};
  if (!owner.empty())
    meta["ownerReferences"] = {{{"apiVersion", "apps/v1"},
                                {"kind", "ReplicaSet"},
                                {"name", owner},
                                {"uid", owner},
                                {"controller", true}}};
  w.put(of::pods, {{"metadata", std::move(meta)}, {"spec", {{"nodeName", "n"}}}});
  w.change(of::pods, ns, name, [&](json& t) {
    t["status"] = {
      {"phase", "Running"},
      {"conditions", json::array({{{"type", "Ready"}, {"status", ready ? "True" : "False"}}})}};
  });
}

observed look(const world& w, std::map<std::string, keeper> keepers) {
  return {.now = w.now,
          .budget = views::disruption_budget::from(w.get(budgets, ns, "b")).value(),
          .pods = w.views<views::pod>(of::pods, ns),
          .keepers = std::move(keepers)};
}
observed look(const world& w, std::int64_t scale) {
  return look(w, {{"set", {.uid = "set", .scale = scale}}});
}

const json& status_of(const world& w) { return w.tree(budgets, ns, "b")["status"]; }

std::vector<std::string> reasons(const control::actions& plan) {
  std::vector<std::string> out;
  for (const auto& a : plan)
    if (const auto* e = std::get_if<control::emit>(&a))
      out.push_back(e->reason);
  return out;
}

TEST_CASE("disruption: what a budget allows") {
  struct row {
    const char* spec;
    int ready;
    int unready;
    std::int64_t scale;
    std::int64_t expected;
    std::int64_t wanted;
    std::int64_t allowed;
  };
  const row rows[] = {
    {R"({"minAvailable":2})", 3, 0, 3, 3, 2, 1},
    {R"({"minAvailable":2})", 2, 1, 3, 3, 2, 0},
    {R"({"minAvailable":2})", 1, 2, 3, 3, 2, 0},
    {R"({"minAvailable":0})", 2, 1, 9, 3, 0, 2},     // of those that are there, whatever the scale
    {R"({"minAvailable":"50%"})", 7, 0, 7, 7, 4, 3}, // three and a half are four
    {R"({"minAvailable":"50%"})", 4, 0, 7, 7, 4, 0}, // of those that there should be
    {R"({"minAvailable":"100%"})", 3, 0, 3, 3, 3, 0},
    {R"({"minAvailable":"0%"})", 3, 0, 3, 3, 0, 3},
    {R"({"maxUnavailable":1})", 3, 0, 3, 3, 2, 1},
    {R"({"maxUnavailable":1})", 2, 1, 3, 3, 2, 0},
    {R"({"maxUnavailable":1})", 3, 0, 5, 5, 4, 0}, // two are still to come
    {R"({"maxUnavailable":0})", 3, 0, 3, 3, 3, 0},
    {R"({"maxUnavailable":5})", 2, 0, 3, 3, 0, 2},
    {R"({"maxUnavailable":"30%"})", 7, 0, 7, 7, 4, 3}, // two and a tenth are three
    {R"({"maxUnavailable":"100%"})", 2, 0, 2, 2, 0, 2},
    {R"({"maxUnavailable":1})", 0, 0, 3, 0, 0, 0}, // no pod, no controller
    {R"({"minAvailable":1})", 0, 0, 3, 0, 1, 0},
    {R"({})", 2, 0, 2, 0, 0, 0}, // without a number, nothing is allowed
  };
  for (const auto& r : rows) {
    CAPTURE(r.spec);
    CAPTURE(r.ready);
    CAPTURE(r.scale);
    world w;
    put_budget(w, json::parse(r.spec));
    for (int i = 0; i < r.ready + r.unready; ++i)
      put_pod(w, "p" + std::to_string(i), i < r.ready);
    CHECK(tests::settle(w, [&] { return plan(look(w, r.scale)); }) == 1);
    const auto& status = status_of(w);
    CHECK(status["expectedPods"] == r.expected);
    CHECK(status["desiredHealthy"] == r.wanted);
    CHECK(status["currentHealthy"] == r.ready);
    CHECK(status["disruptionsAllowed"] == r.allowed);
    CHECK(status["observedGeneration"] == 1);
    const auto& said = status["conditions"][0];
    CHECK(said["type"] == "DisruptionAllowed");
    CHECK(said["status"] == (r.allowed > 0 ? "True" : "False"));
    CHECK(said["reason"] == (r.allowed > 0 ? "SufficientPods" : "InsufficientPods"));
    CHECK(said["message"] == "");
  }
}

TEST_CASE("disruption: controllers are counted once each, however many sets share their pods") {
  world w;
  put_budget(w, {{"maxUnavailable", 1}});
  put_pod(w, "a1", true, "old");
  put_pod(w, "a2", true, "new");
  put_pod(w, "b1", true, "other");
  w.perform(plan(look(w, {{"old", {.uid = "deployment", .scale = 2}},
                          {"new", {.uid = "deployment", .scale = 2}},
                          {"other", {.uid = "other", .scale = 1}}})));
  CHECK(status_of(w)["expectedPods"] == 3);
  CHECK(status_of(w)["disruptionsAllowed"] == 1);
}

TEST_CASE("disruption: of pods without a controller only a whole minAvailable knows") {
  world w;
  put_pod(w, "p1", true, "");
  put_pod(w, "p2", true, "");
  put_budget(w, {{"minAvailable", 1}});
  w.perform(plan(look(w, {})));
  CHECK(status_of(w)["disruptionsAllowed"] == 1);
  CHECK(w.events.empty());
  for (const auto& spec : {json{{"minAvailable", "50%"}}, json{{"maxUnavailable", 1}}}) {
    put_budget(w, spec);
    auto orders = plan(look(w, {}));
    CHECK(reasons(orders) == std::vector<std::string>{"UnmanagedPods"});
    w.perform(orders);
    CHECK(status_of(w)["expectedPods"] == 0);
    CHECK(status_of(w)["currentHealthy"] == 2);
    CHECK(status_of(w)["disruptionsAllowed"] == 0);
  }
}

TEST_CASE("disruption: where the scale is not known nothing may go, and the condition says why") {
  world w;
  put_budget(w, {{"maxUnavailable", 1}});
  put_pod(w, "p1", true);
  put_pod(w, "p2", true);
  tests::settle(w, [&] { return plan(look(w, 2)); });
  REQUIRE(status_of(w)["disruptionsAllowed"] == 1);
  auto failing = [&] { return plan(look(w, std::map<std::string, keeper>{})); };
  CHECK(reasons(failing()) == std::vector<std::string>{"CalculateExpectedPodCountFailed"});
  CHECK(tests::settle(w, failing) == 1);
  CHECK(status_of(w)["disruptionsAllowed"] == 0);
  CHECK(status_of(w)["currentHealthy"] == 2);
  auto said = status_of(w)["conditions"][0];
  CHECK(said["status"] == "False");
  CHECK(said["reason"] == "SyncFailed");
  CHECK(said["message"] == "found no controllers for pod \"p1\"");
  auto other = look(w, {{"set", {.uid = "set", .problem = "jobs.batch has none"}}});
  w.perform(plan(other));
  CHECK(status_of(w)["conditions"][0]["message"] == "jobs.batch has none");
  tests::settle(w, [&] { return plan(look(w, 2)); });
  CHECK(status_of(w)["conditions"][0]["reason"] == "SufficientPods");
  CHECK(status_of(w)["conditions"].size() == 1);
}

/// What an eviction leaves in the budget.
void allow(world& w, const std::string& pod, std::int64_t left) {
  w.change(budgets, ns, "b", [&](json& t) {
    t["status"]["disruptionsAllowed"] = left;
    t["status"]["disruptedPods"][pod] = api::format_time(w.now);
  });
}

TEST_CASE("disruption: a pod that was allowed to go is gone for two minutes, or until it goes") {
  world w;
  put_budget(w, {{"minAvailable", 1}});
  for (const char* name : {"p1", "p2", "p3"})
    put_pod(w, name, true);
  auto now = [&] { return plan(look(w, 3)); };
  tests::settle(w, now);
  REQUIRE(status_of(w)["disruptionsAllowed"] == 2);
  allow(w, "p1", 1);
  allow(w, "p2", 0);
  w.perform(now());
  CHECK(status_of(w)["currentHealthy"] == 1);
  CHECK(status_of(w)["disruptionsAllowed"] == 0);
  CHECK(status_of(w)["disruptedPods"].size() == 2);
  CHECK(w.woken == patience);
  w.perform({control::remove{.at = {.of = of::pods, .ns = ns, .name = "p1"}}}); // it does go
  w.perform(now());
  CHECK(status_of(w)["disruptedPods"].size() == 1);
  CHECK(status_of(w)["disruptionsAllowed"] == 0);
  w.now += patience - 1s;
  CHECK(tests::settle(w, now) == 0);
  w.perform(now());
  CHECK(w.woken == 1s);
  w.now += 1s; // and the other stays
  CHECK(reasons(now()) == std::vector<std::string>{"NotDeleted"});
  w.perform(now());
  CHECK_FALSE(status_of(w).contains("disruptedPods"));
  CHECK(status_of(w)["currentHealthy"] == 2);
  CHECK(status_of(w)["disruptionsAllowed"] == 1);
  CHECK_FALSE(w.woken);
}

TEST_CASE("disruption: what an eviction took meanwhile is not given back") {
  world w;
  put_budget(w, {{"minAvailable", 1}});
  put_pod(w, "p1", true);
  put_pod(w, "p2", true);
  auto late = plan(look(w, 2));
  allow(w, "p1", 0);
  auto failed = w.perform(late);
  REQUIRE(failed);
  CHECK(failed->reason == reason::conflict);
  CHECK(status_of(w)["disruptionsAllowed"] == 0);
}

TEST_CASE("disruption: the time of the condition is that of its last turn") {
  world w;
  put_budget(w, {{"minAvailable", 1}});
  put_pod(w, "p1", true);
  put_pod(w, "p2", true);
  auto now = [&] { return plan(look(w, 2)); };
  auto turned = [&] { return status_of(w)["conditions"][0]["lastTransitionTime"]; };
  tests::settle(w, now);
  auto first = turned();
  w.now += 10s;
  put_pod(w, "p3", true);
  tests::settle(w, now);
  CHECK(status_of(w)["disruptionsAllowed"] == 2);
  CHECK(turned() == first);
  put_budget(w, {{"minAvailable", 3}});
  tests::settle(w, now);
  CHECK(turned() == api::format_time(w.now));
  CHECK(status_of(w)["conditions"][0]["observedGeneration"] == 2);
}

TEST_CASE("disruption: whatever happens, a plan that was performed leaves nothing to do") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    world w;
    auto spec = [&] {
      json amount = random.below(2) == 0 ? json(random.below(5))
                                         : json(std::to_string(random.below(101)) + "%");
      return json{{random.below(2) == 0 ? "minAvailable" : "maxUnavailable", std::move(amount)}};
    };
    put_budget(w, spec());
    for (int step = 0; step < 12; ++step) {
      auto name = "p" + std::to_string(random.below(6));
      auto known = w.has(of::pods, ns, name);
      switch (random.below(5)) {
      case 0: put_budget(w, spec()); break;
      case 1: w.now += std::chrono::seconds{random.below(90)}; break;
      case 2:
        if (known)
          w.perform({control::remove{.at = {.of = of::pods, .ns = ns, .name = name}}});
        break;
      case 3:
        if (known && status_of(w).value("disruptionsAllowed", 0) > 0)
          allow(w, name, status_of(w)["disruptionsAllowed"].get<std::int64_t>() - 1);
        break;
      default:
        if (!known)
          put_pod(w, name, random.below(3) > 0, random.below(4) == 0 ? "" : "set");
      }
      auto scale = static_cast<std::int64_t>(random.below(7));
      auto keepers = random.below(5) == 0
                       ? std::map<std::string, keeper>{}
                       : std::map<std::string, keeper>{{"set", {.uid = "set", .scale = scale}}};
      CHECK(tests::settle(w, [&] { return plan(look(w, keepers)); }) <= 1);
      const auto& status = status_of(w);
      auto left = status["currentHealthy"].get<int>() - status["disruptionsAllowed"].get<int>();
      CHECK((status["disruptionsAllowed"] == 0 || left >= status["desiredHealthy"]));
    }
  }
}

TEST_CASE("disruption: a pod that was spared says so after two minutes") {
  struct row {
    const char* what;
    json condition;
    json pod;
    bool taken_back;
  };
  const json said{
    {"type", "DisruptionTarget"}, {"status", "True"}, {"reason", "EvictionByEvictionAPI"}};
  auto with = [](json to, const char* field, const char* value) {
    to[field] = value;
    return to;
  };
  for (const auto& [what, condition, pod, taken_back] : std::vector<row>{
         {"still there", said, {{"phase", "Running"}}, true},
         {"has ended", said, {{"phase", "Failed"}}, false},
         {"says no already", with(said, "status", "False"), {{"phase", "Running"}}, false},
         {"the kubelet ends it",
          with(said, "reason", "TerminationByKubelet"),
          {{"phase", "Running"}},
          false},
       }) {
    CAPTURE(what);
    world w;
    put_pod(w, "p", true);
    w.change(of::pods, ns, "p", [&](json& t) {
      t["status"] = pod;
      t["status"]["conditions"] = json::array({condition});
      t["status"]["conditions"][0]["lastTransitionTime"] = api::format_time(w.now);
    });
    auto plan = [&] { return plan_spared(w.views<views::pod>(of::pods, ns).at(0), w.now); };
    w.now += patience - 1s;
    CHECK(tests::settle(w, plan) == 0);
    w.now += 2s;
    CHECK(tests::settle(w, plan) == (taken_back ? 1 : 0));
    auto now = w.tree(of::pods, ns, "p")["status"]["conditions"][0];
    CHECK((now["status"] == "False") == (taken_back || condition["status"] == "False"));
    CHECK(now.contains("reason") != taken_back);
  }
}

} // namespace
} // namespace troupe::disruption
