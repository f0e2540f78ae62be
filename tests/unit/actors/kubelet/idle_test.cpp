// A kubelet at rest polls no pod, and still finds what no event has told.
#include "actors/kubelet/engine/book.hpp"
#include "config/base/random.hpp"
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::testing {
namespace {

using change_kind = runtime::change::kind;
using uid_set = std::set<std::string>;

void run_pods(node& n, int count) {
  for (int i = 0; i < count; ++i)
    n.create("p" + std::to_string(i), plain);
  n.world.advance(2min + 5s);
  REQUIRE(n.inventory().containers.size() == static_cast<std::size_t>(count));
}

void plant_sandbox(node& n) {
  (*n.runtime)->run_sandbox({.pod = {"stray", "default", "uid-stray"}}, [](const auto&) {});
}

TEST_CASE("book: a look that began before a sandbox was made does not hide its pod") {
  engine::book known;
  const auto began = known.makes();
  known.made("s", "uid");
  known.emptied("uid", began);
  CHECK(known.heard({change_kind::exited, "s"}) == "uid");
  CHECK(known.round() == uid_set{"uid"});
}

TEST_CASE("book: every pod has its turn, whatever comes and goes") {
  random_source chance{30};
  engine::book known;
  std::map<std::string, std::size_t> waited; // rounds, by uid
  constexpr std::size_t most_pods = 40;
  for (int round = 0; round < 2000; ++round) {
    auto uid = std::to_string(chance.below(most_pods));
    if (waited.erase(uid) > 0) {
      known.emptied(uid);
      CHECK(known.heard({change_kind::exited, "s" + uid}) == "");
    } else {
      CHECK_FALSE(known.heard({change_kind::exited, "s" + uid}));
      known.made("s" + uid, uid);
      waited[uid] = 0;
    }
    auto checked = known.round();
    REQUIRE(checked.size() == std::min(waited.size(), engine::book::checked_in_turn));
    for (const auto& one : checked)
      waited.at(one) = 0;
    for (auto& [one, rounds] : waited)
      REQUIRE(++rounds <= most_pods / engine::book::checked_in_turn);
  }
}

TEST_CASE("book: an end is checked again, ever more rarely") {
  engine::book known;
  for (int i = 100; i < 200; ++i)
    known.made("c" + std::to_string(i), std::to_string(i));
  CHECK(known.heard({change_kind::exited, "c199"}) == "199");
  std::vector<int> rounds;
  for (int i = 1; i < 20; ++i)
    if (known.round().contains("199"))
      rounds.push_back(i);
  CHECK(rounds == std::vector{1, 2, 4, 8});
}

TEST_CASE("book: a list tells what has changed or vanished, and spares what is newer than it") {
  engine::book known;
  runtime::inventory all{{{"s1", {.uid = "a"}}}, {{"c1", "s1", "x", "a"}, {"c2", "s1", "y", "a"}}};
  auto listed = [&] {
    known.begin_list();
    return known.take(all);
  };
  CHECK(listed() == uid_set{"a"});
  std::swap(all.containers[0], all.containers[1]);
  CHECK(listed().empty());
  all.containers[0].state = runtime::container_state::exited;
  known.made("s2", "vanished");
  known.begin_list();
  known.made("s3", "newer");
  CHECK(known.take(all) == uid_set{"a", "vanished"});
  CHECK(known.heard({change_kind::started, "s3"}) == "newer");
  CHECK_FALSE(known.heard({change_kind::exited, "s2"}));
  known.removed("c2");
  CHECK(known.heard({change_kind::started, "c2"}) == "a");
  known.round();
  CHECK_FALSE(known.heard({change_kind::started, "c2"}));
}

TEST_CASE("kubelet: ends that no event has told are found, four pods in a round") {
  node n;
  run_pods(n, 12);
  (*n.runtime)->watch([](const runtime::change&) {});
  for (const auto& c : n.inventory().containers)
    (*n.runtime)->end(c.id, 1);
  for (int round = 1; round <= 3; ++round) {
    n.world.advance((*n.runtime)->relist_period());
    auto restarted = 0;
    for (int i = 0; i < 12; ++i)
      restarted += n.container("p" + std::to_string(i))["restartCount"].get<int>();
    CHECK(restarted == 4 * round);
  }
}

TEST_CASE("kubelet: orphans are looked for after a loss, and not at rest") {
  node n;
  run_pods(n, 2);
  auto listings = n.machine->listings;
  auto reads = n.api->requests["get nodes"];
  n.world.advance(10min);
  CHECK(n.machine->listings == listings);
  CHECK(n.api->requests["get nodes"] - reads <= 13);
  SUBCASE("a sandbox that comes about after the runtime is back") {
    (*n.runtime)->set_away(true);
    (*n.runtime)->set_away(false);
    n.world.advance(5s);
    plant_sandbox(n);
  }
  SUBCASE("files that a dead worker's job has left") {
    REQUIRE(n.world.process->kill("kubelet/work/pods/default.p0.uid-p0"));
    n.world.advance(2min);
    n.machine->on_disk = {"uid-stray"};
  }
  CHECK(n.until([&] { return n.machine->cleaned.contains("uid-stray"); }, 35s));
  CHECK(n.inventory().sandboxes.size() == 2);
}

} // namespace
} // namespace troupe::kubelet::testing
