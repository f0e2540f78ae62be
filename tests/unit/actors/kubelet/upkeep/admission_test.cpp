#include "actors/kubelet/node/admission.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet {
namespace {

views::pod_demand asking(const std::string& uid, views::amounts requests,
                         std::vector<views::host_port> ports = {}) {
  return {.meta = {.uid = uid}, .requests = std::move(requests), .host_ports = std::move(ports)};
}

std::string reason_in(const std::optional<refusal>& r) { return r ? r->reason : ""; }

TEST_CASE("admission: what is asked for, and ports") {
  auto supply = supply_of({1000, 100, 10, {{"hugepages-2Mi", 4}}}, 2, {{"a.b/gpu", {1, 1}}});
  tenancy room;
  room.take(asking("first", {{"memory", 60}, {"a.b/gpu", 1}}, {{"10.0.0.1", "TCP", 80}}));
  const std::vector<std::pair<views::pod_demand, std::string>> rows{
    {asking("", {{"memory", 40}, {"hugepages-2Mi", 4}, {"a.b/uncounted", 9}}), ""},
    {asking("", {{"memory", 41}}), "OutOfmemory"},
    {asking("", {{"cpu", INT64_MAX}}), "OutOfcpu"},
    {asking("", {{"hugepages-1Gi", 1}}), "OutOfhugepages-1Gi"},
    {asking("", {{"a.b/gpu", 1}}), "OutOfa.b/gpu"},
    {asking("", {}, {{"10.0.0.2", "TCP", 80}, {"", "UDP", 80}}), ""},
    {asking("", {}, {{"", "TCP", 80}}), "NodePorts"}};
  for (const auto& row : rows)
    CHECK(reason_in(room.refuse(row.first, supply)) == row.second);
  room.take(asking("second", {}));
  CHECK(reason_in(room.refuse({}, supply)) == "OutOfpods");
  room.release("first");
  CHECK_FALSE(room.refuse(rows.back().first, supply));
}

TEST_CASE("admission: after any comings, goings and resizes exactly the rest fits") {
  const views::amounts supply{{"cpu", 100}, {"pods", 99}};
  random_source random{7};
  tenancy room;
  std::map<std::string, std::int64_t> has;
  for (int i = 0; i < 3000; ++i) {
    auto uid = std::to_string(random.below(8));
    auto cpu = static_cast<std::int64_t>(random.below(110));
    auto sum = cpu;
    for (const auto& [other, amount] : has)
      sum += other == uid ? 0 : amount;
    if (random.below(4) == 0) {
      REQUIRE(room.release(uid) == (has.erase(uid) > 0));
      continue;
    }
    bool fits = false;
    if (has.contains(uid)) {
      auto done = room.resize(uid, {{"cpu", cpu}}, supply);
      REQUIRE(done.never == (cpu > 100));
      REQUIRE(done.frees == (cpu < has[uid]));
      fits = done.lacks.empty();
    } else if (auto p = asking(uid, {{"cpu", cpu}}); !room.refuse(p, supply)) {
      room.take(p);
      fits = true;
    }
    REQUIRE(fits == (sum <= 100));
    if (fits)
      has[uid] = cpu;
  }
}

TEST_CASE("admission: labels") {
  views::pod_demand p{.node = "n", .node_selector = {{"disk", "ssd"}}};
  CHECK(reason_in(refuse_by_labels(p, {{"disk", "slow"}})) == "NodeAffinity");
  p.has_node_terms = true;
  for (const std::string name : {"other", "n"}) {
    p.node_terms.push_back(
      {.fields = {{"metadata.name", api::label_requirement::test::in, {name}}}});
    CHECK(refuse_by_labels(p, {{"a", "b"}, {"disk", "ssd"}}).has_value() == (name != "n"));
  }
}

TEST_CASE("admission: under pressure") {
  const views::pod_demand tolerant{.tolerations = {{.exists = true}}};
  CHECK(reason_in(refuse_by_pressure({}, qos::best_effort, {.memory = true})) == "Evicted");
  CHECK_FALSE(refuse_by_pressure({}, qos::burstable, {.memory = true}));
  CHECK_FALSE(refuse_by_pressure(tolerant, qos::best_effort, {.memory = true}));
  CHECK(refuse_by_pressure(tolerant, qos::guaranteed, {.disk = true}));
  CHECK_FALSE(refuse_by_pressure({.priority = 2'000'000'000}, qos::best_effort, {.pids = true}));
}

} // namespace
} // namespace troupe::kubelet
