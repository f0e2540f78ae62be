#include "actors/kubelet/node/limits.hpp"
#include "actors/kubelet/node/pressure.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::kubelet;

TEST_CASE("limits: what is reserved is a sum of amounts") {
  auto read = reserved_of("systemReserved", {{"cpu", "100m"}, {"memory", "2Gi"}, {"pid", "100"}});
  REQUIRE(read);
  CHECK(*read == amounts{100, 2LL << 30, 0});
  CHECK(reserved_of("kubeReserved", {{"memory", "much"}}).error().message
        == "kubeReserved: memory=much is no amount");
  CHECK(reserved_of("kubeReserved", {{"memory", "-1"}}).error().message
        == "kubeReserved: memory=-1 is no amount");
  CHECK_FALSE(reserved_of("kubeReserved", {{"disk", "1"}}));
}

TEST_CASE("limits: what is reserved, for the system and for Troupe, is not for pods") {
  node_settings settings;
  settings.least = thresholds_of({}).value();
  settings.reserved = reserved_of("systemReserved", {{"cpu", "500m"}, {"memory", "1Gi"}}).value();
  settings.reserved +=
    reserved_of("kubeReserved", {{"cpu", "250m"}, {"ephemeral-storage", "10Gi"}}).value();
  runtime::machine_facts machine{.cpus = 4, .memory_bytes = 8ULL << 30, .disk_bytes = 100ULL << 30};
  CHECK(allocatable_of(settings, machine) == amounts{3250, 7LL << 30, 90LL << 30});
  CHECK(capacity_of(machine) == amounts{4000, 8LL << 30, 100LL << 30});
  settings.least = thresholds_of({{"memory.available", "1Gi"}}).value();
  CHECK(allocatable_of(settings, machine).memory_bytes == 6LL << 30);
}

TEST_CASE("limits: what is not served is said, unless nobody asked for it") {
  CHECK(without_effect("systemReserved", {{"cpu", "1"}, {"pid", "100"}})
        == std::vector<std::string>{
          "the setting systemReserved has no effect yet for pid: no process ids are kept back"});
  std::map<std::string, std::string> standard = {{"memory.available", "100Mi"},
                                                 {"imagefs.available", "15%"}};
  CHECK(without_effect("evictionHard", standard, standard).empty());
  CHECK(without_effect("evictionHard",
                       {{"memory.available", "1Gi"},
                        {"imagefs.available", "20%"},
                        {"imagefs.inodesFree", "5%"},
                        {"pid.available", "10%"}},
                       standard)
          .size()
        == 2);
}

TEST_CASE("limits: thresholds are amounts or shares; a signal that is not named has none") {
  auto read = thresholds_of({{"memory.available", "100Mi"}, {"nodefs.available", "12.5%"}});
  REQUIRE(read);
  CHECK(read->memory.of(1U << 30) == 100U << 20);
  CHECK(read->disk.of(1000) == 125);
  CHECK(read->inodes.of(1000) == 0);
  CHECK(thresholds_of({{"memory.available", "100Mi"},
                       {"nodefs.available", "10%"},
                       {"nodefs.inodesFree", "5%"},
                       {"imagefs.available", "15%"}})
          .value()
        == thresholds{});
  for (const auto* bad : {"%", "101%", "-1%", "x%", "nan%", "ten"}) {
    CAPTURE(bad);
    CHECK_FALSE(thresholds_of({{"memory.available", bad}}));
  }
  CHECK_FALSE(thresholds_of({{"memory.free", "1"}}));
}

TEST_CASE(
  "pressure: who exceeds its request goes first, the important last, the node's own never") {
  auto of = [](const std::string& uid, std::int64_t asked, std::int64_t priority) {
    auto p = testing::one();
    p.meta.uid = uid;
    p.priority = priority;
    p.containers[0].requests.memory_bytes = asked;
    return p;
  };
  auto using_bytes = [](const std::string& uid, std::uint64_t bytes) {
    runtime::usage out;
    out.pod_uid = uid;
    out.container_name = "a";
    out.memory_working_set = bytes;
    return out;
  };
  std::vector<pod> pods = {of("own", 0, 2'000'000'000), of("modest", 9000, 0),
                           of("greedy", 1000, 5), of("greedier", 1000, 5),
                           of("important", 1000, 6)};
  std::vector<runtime::usage> used = {using_bytes("own", 90000), using_bytes("modest", 8000),
                                      using_bytes("greedy", 4000), using_bytes("greedier", 5000),
                                      using_bytes("important", 80000)};
  node_settings settings;
  runtime::machine_facts machine{.memory_bytes = 8ULL << 30, .memory_available = 200U << 20};
  CHECK_FALSE(plan_eviction(settings, machine, pods, used));
  machine.memory_available = 99U << 20;
  std::vector<std::string> order;
  while (auto next = plan_eviction(settings, machine, pods, used)) {
    order.push_back(next->uid);
    CHECK(next->message.starts_with("The node was low on resource: memory. Threshold quantity: "
                                    "102400Ki, available: 101376Ki. "));
    std::erase_if(pods, [&](const auto& p) { return p.meta.uid == next->uid; });
  }
  CHECK(order == std::vector<std::string>{"greedier", "greedy", "important", "modest"});
}
