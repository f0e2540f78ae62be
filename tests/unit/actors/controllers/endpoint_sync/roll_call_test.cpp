#include "actors/controllers/endpoint_sync/roll_call.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::endpoint_sync {
namespace {

TEST_CASE("roll call: of 5,000 nodes only those are called that are behind and have no open call") {
  roll_call nodes{5s};
  for (int i = 0; i < 5000; ++i)
    nodes.answered(nodes.linked("n" + std::to_string(i)), i < 5 ? revision{3} : every_revision, {});
  CHECK(nodes.calls(revision{3}, {}).empty());
  const auto first = nodes.calls(revision{4}, {});
  REQUIRE(first.size() == 5);
  CHECK(nodes.awaited(revision{4}) == "n0, n1, n2 and others");
  CHECK(nodes.calls(revision{9}, {}).empty());
  for (const auto& one : first)
    nodes.answered(one, revision{one.node == "n3" ? 4U : 9U}, {});
  CHECK(nodes.confirmed() == revision{4});
  const auto second = nodes.calls({}, {});
  REQUIRE(second.size() == 1);
  CHECK((second[0].node == "n3" && second[0].upto == revision{9}));
}

TEST_CASE("roll call: a node whose program keeps starting again becomes late") {
  roll_call nodes{5s};
  instant now{};
  for (int life = 0; life < 10; ++life, now += 1s) {
    nodes.answered(nodes.linked("n"), {}, now);
    CHECK(nodes.calls(revision{4}, now).size() == 1);
    CHECK(nodes.late(revision{4}) == (life < 5 ? "" : "n"));
    (void)nodes.unlinked("n");
  }
  nodes.answered(nodes.linked("n"), revision{4}, now);
  CHECK(nodes.confirmed() == revision{4});
  nodes.answered(nodes.linked("n"), {}, now + 1min); // it had caught up
  CHECK(nodes.awaited(revision{4}) == "n");
}

TEST_CASE("roll call: nothing is confirmed that a linked node lacks, unless that one is late") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    random_source draw{seed};
    roll_call nodes{5s};
    std::map<std::string, revision> applied; // by the linked nodes
    std::vector<roll_call::call> open;
    std::vector<roll_call::call> lost;
    revision newest{};
    instant now{};
    auto answer = [&](const roll_call::call& to) {
      nodes.answered(to, applied.contains(to.node) ? applied[to.node] : revision{}, now);
    };
    for (int step = 0; step < 200; ++step, now += 1ms * draw.below(400)) {
      const auto name = "n" + std::to_string(draw.below(3));
      const auto what = draw.below(10);
      if (what == 0) {
        applied[name] = {};
        open.push_back(nodes.linked(name));
      } else if (what == 1 && applied.erase(name) > 0) {
        lost.push_back(nodes.unlinked(name));
      } else if (what == 2 && !lost.empty()) {
        nodes.forget(lost.front());
        lost.erase(lost.begin());
      } else if (what == 3) {
        newest = revision{raw(newest) + 1};
      } else if (what < 6 && applied.contains(name)) {
        applied[name] = newest;
      } else if (!open.empty()) {
        std::swap(open[draw.below(open.size())], open.back());
        answer(open.back());
        open.pop_back();
      }
      for (const auto& one : nodes.calls(newest, now)) {
        for (const auto& other : open)
          REQUIRE(other.link != one.link);
        open.push_back(one);
      }
      for (const auto& [node, has] : applied)
        REQUIRE((has >= nodes.confirmed() || nodes.late(every_revision).find(node) != node.npos));
    }
    for (auto& [node, has] : applied)
      has = newest;
    for (const auto& one : lost)
      nodes.forget(one);
    for (; !open.empty(); open = nodes.calls(newest, now))
      std::ranges::for_each(open, answer);
    CHECK(nodes.confirmed() >= newest);
    CHECK(nodes.late(every_revision).empty());
  }
}

} // namespace
} // namespace troupe::endpoint_sync
