// What the picture keeps in memory.
#include "tests/unit/actors/scheduler/fixtures.hpp"

#include <doctest/doctest.h>

namespace troupe::scheduler {
namespace {

views::pod_demand pod_of_owner(const std::string& name, const std::string& owner) {
  auto out = pod(name);
  out.meta.owners = {{.uid = owner, .controller = true}};
  return out;
}

TEST_CASE("picture: a tally counts alike with few domains and with many") {
  random_source random{3};
  for (const std::uint64_t domains : {10, 70, 500}) {
    tally counts;
    std::map<domain_id, std::int32_t> expected;
    for (int round = 0; round < 2000; ++round) {
      auto d = static_cast<domain_id>(random.below(domains));
      auto n = static_cast<std::int32_t>(random.below(3)) - 1;
      REQUIRE(counts.add(d, n) == (expected[d] += n));
      auto other = static_cast<domain_id>(random.below(2 * domains)) - 1;
      REQUIRE(counts.at(other) == expected[other]);
    }
  }
}

TEST_CASE("picture: rollouts leave no shapes behind, and no fresh picture is due") {
  picture seen;
  seen.put_node(node("n"));
  auto add = [&](const views::pod_demand& d) {
    auto id = seen.put_pod(d);
    seen.place(id, "n");
    return id;
  };
  auto on_node = [&](pod_id p) {
    const auto& own = *seen.owner_term(seen.shape_of(seen.pod(p).shape));
    return own.matching.at(seen.domain(own, seen.find_node("n")));
  };
  auto stays = add(pod_of_owner("stays", "0")); // its owner has a second shape, which goes
  for (int round = 0; round < 11'000; ++round) {
    auto d = pod_of_owner("goes", std::to_string(round));
    d.meta.labels["round"] = std::to_string(round);
    seen.drop_pod(add(d));
  }
  CHECK(seen.shapes() < 300);
  CHECK_FALSE(seen.worn_out());
  CHECK(on_node(stays) == 1);
  CHECK(on_node(add(pod_of_owner("second", "0"))) == 2);
  CHECK(on_node(add(pod_of_owner("back", "1"))) == 1);
}

TEST_CASE("picture: a fresh one is due when names of pods that are gone prevail") {
  picture seen;
  for (int round = 0; round < 11'000; ++round) {
    auto d = pod("p");
    d.images = {"image:" + std::to_string(round)};
    seen.drop_pod(seen.put_pod(d));
  }
  CHECK(seen.worn_out());
}

} // namespace
} // namespace troupe::scheduler
