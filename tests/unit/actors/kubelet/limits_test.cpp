#include "actors/kubelet/node/limits.hpp"
#include "actors/kubelet/node/pressure.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::kubelet;

TEST_CASE("limits: what is reserved is a sum of amounts") {
  auto read = reserved_of("systemReserved", {{"cpu", "100m"}, {"memory", "2Gi"}, {"pid", "100"}});
  REQUIRE(read);
  CHECK(*read == amounts{100, 2LL << 30, 0, {{"pid", 100}}});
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

TEST_CASE("limits: pods together are held to what is not reserved, and evicted before that") {
  node_settings settings;
  runtime::machine_facts machine{.memory_bytes = 8ULL << 30,
                                 .memory_available = 6ULL << 30,
                                 .pids = {1000, 900},
                                 .pods_memory = 1000U << 20,
                                 .huge_pages = {{2 << 20, 1 << 30}}};
  CHECK(limits_of_all(settings, machine).memory_bytes == -1);
  settings.reserved = reserved_of("kubeReserved", {{"memory", "6Gi"}, {"pid", "300"}}).value();
  CHECK(limits_of_all(settings, machine)
        == runtime::group_to_limit{.memory_bytes = 1 << 30, .pids = 700});
  CHECK(allocatable_of(settings, machine)
        == amounts{1000, 924 << 20, 0, {{"hugepages-2Mi", 1 << 30}}});
  CHECK(pressure_watch{}.see(settings, machine, {}).memory);
  settings.holds_pods = false;
  CHECK(limits_of_all(settings, machine).pids == -1);
  CHECK_FALSE(pressure_watch{}.see(settings, machine, {}).memory);
}

TEST_CASE("pressure: a soft threshold waits, a hard one does not, the condition outlasts both") {
  node_settings settings{.soft_pod_grace = 20s};
  CHECK_FALSE(soft_thresholds_of({{"imagefs.available", "50%"}}, {}));
  settings.soft =
    soft_thresholds_of({{"imagefs.available", "50%"}}, {{"imagefs.available", 1min}}).value();
  struct row {
    duration at;
    std::uint64_t available;
    bool condition;
    duration grace; // 0: nobody goes
  };
  pressure_watch watch;
  for (const auto& r : std::vector<row>{{0s, 50, false, 0s},
                                        {10s, 49, true, 0s},
                                        {60s, 60, true, 0s},
                                        {70s, 49, true, 0s},
                                        {80s, 14, true, no_grace},
                                        {130s, 49, true, 20s},
                                        {430s, 60, true, 0s},
                                        {431s, 60, false, 0s}}) {
    CAPTURE(r.at / 1s);
    runtime::machine_facts machine{.image_bytes = {100, r.available}};
    auto now = watch.see(settings, machine, instant{r.at});
    CHECK(now.disk == r.condition);
    auto lack = shortage_of({scarce::disk, scarce::image_disk}, settings, machine, now);
    CHECK((lack ? lack->grace : 0s) == r.grace);
  }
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
  std::vector<std::string> order;
  while (auto next = plan_eviction({scarce::memory, 100U << 20, 99U << 20}, pods, used)) {
    order.push_back(next->uid);
    CHECK(next->message.starts_with("The node was low on resource: memory. Threshold quantity: "
                                    "102400Ki, available: 101376Ki. "));
    std::erase_if(pods, [&](const auto& p) { return p.meta.uid == next->uid; });
  }
  CHECK(order == std::vector<std::string>{"greedier", "greedy", "important", "modest"});
}
