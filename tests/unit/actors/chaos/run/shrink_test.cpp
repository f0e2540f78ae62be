#include "actors/chaos/run/shrink.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::chaos {
namespace {

fault_numbers up_to(std::uint32_t last) {
  fault_numbers out;
  while (last > 0)
    out.insert(last--);
  return out;
}

shrinker shrunk(shrinker s, const std::function<bool(const fault_numbers&)>& breaks) {
  while (auto next = s.next()) {
    REQUIRE(s.trials() < 5000);
    s.tell(breaks(*next));
  }
  return s;
}

} // namespace

TEST_CASE("chaos shrink: it finds the faults that are needed, and tries no set in vain twice") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    random_source chance{seed};
    const auto count = static_cast<std::uint32_t>(chance.between(1, 60));
    fault_numbers needed;
    for (auto n = chance.below(4); n > 0; --n)
      needed.insert(static_cast<std::uint32_t>(chance.between(1, count)));
    std::set<fault_numbers> tried;
    const auto s = shrunk(shrinker{up_to(count), {1, 0}}, [&](const fault_numbers& set) {
      CHECK(tried.insert(set).second);
      return std::ranges::includes(set, needed);
    });
    CHECK(s.smallest() == needed);
    CHECK(s.trials() <= 1 + 16 * needed.size());
  }
}

TEST_CASE("chaos shrink: the result is 1-minimal for any rule of what breaks") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    auto breaks = [seed](const fault_numbers& set) {
      return set.size() == 9
             || random_source{seed + std::hash<std::string>{}(numbers_text(set))}.chance(1, 4);
    };
    const auto s = shrunk(shrinker{up_to(9)}, breaks);
    CHECK(breaks(s.smallest()));
    for (auto number : s.smallest()) {
      auto less = s.smallest();
      less.erase(number);
      CHECK(!breaks(less));
    }
  }
}

TEST_CASE("chaos shrink: a failure that comes every other time is shrunk and counted") {
  int chances = 0;
  const auto s = shrunk(shrinker{up_to(12), {.tries = 2, .repeats = 4}}, [&](const auto& set) {
    return set.contains(3) && set.contains(8) && ++chances % 2 == 0;
  });
  CHECK(s.summary()
        == "2 of 12 faults are enough: 3,8. None of them can be left out. The failure came back in "
           "2 of 4 runs.");
  CHECK(shrunk(shrinker{up_to(50), {1, 0}}, [](auto& set) { return set.contains(50); }).trials()
        == 2);
  CHECK(shrunk(shrinker{{}, {1, 1}}, [](auto&) { return true; }).summary()
        == "It breaks without any fault. The failure came back in 1 of 1 run.");
  CHECK(shrinker{up_to(2)}.summary().ends_with("so fewer may do."));
}

} // namespace troupe::chaos
