// The cores of the machine's shutdown and of devices.
#include "actors/kubelet/relief/closing.hpp"
#include "config/base/random.hpp"
#include "runtime/devices/holdings.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::relief {
namespace {

TEST_CASE("shutdown: its stages by either setting, and within what logind allows") {
  CHECK(stages_of(0s, 0s, {})->empty());
  CHECK(*stages_of(30s, 10s, {}) == stages{{0, 20s}, {2'000'000'000, 10s}});
  CHECK(*stages_of(0s, 0s, {{"-5", 1s}, {"10", 2s}}) == stages{{-5, 1s}, {10, 2s}});
  CHECK_FALSE(stages_of(5s, 10s, {}));
  CHECK_FALSE(stages_of(5s, 0s, {{"0", 1s}}));
  CHECK_FALSE(stages_of(0s, 0s, {{"1x", 1s}}));
  CHECK(fit_into({{0, 20s}, {1, 10s}}, 6s) == stages{{0, 4s}, {1, 2s}});
}

TEST_CASE("shutdown: a stage lasts until its pods have ended or its time is over") {
  using ends = std::map<std::string, duration>;
  closing one{{{0, 10s}, {5, 99s}, {10, 20s}, {20, 30s}}};
  std::vector<resident> pods{{"stubborn", -3, true}, {"middle", 19, true}, {"last", 20, true}};
  auto at = [&](duration now) { return one.step(pods, instant{now}); };
  CHECK(at(0s).end == ends{{"stubborn", 10s}});
  CHECK(at(9s).end.empty());
  CHECK(at(10s).end == ends{{"middle", 20s}});
  pods[1].runs = false;
  CHECK(at(11s).end == ends{{"last", 30s}});
  pods[2].runs = false;
  CHECK_FALSE(at(12s).over);
  CHECK(closing{one}.step({}, instant{12s}).over);
  CHECK(at(12s + closing::report_within).over);
}

TEST_CASE("devices: what fits by the scheduler's count is given, and nothing twice") {
  const devices::ids healthy{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "a", "b"};
  random_source random{3};
  devices::holdings held;
  for (int i = 0; i < 300; ++i) { // three pods, each with at most four
    auto uid = std::to_string(random.below(3));
    std::erase_if(held, [&](const auto& one) { return one.first.first == uid; });
    for (const std::string name : {"init", "a", "b"}) {
      devices::claim wanted{uid, name, 1 + random.below(name == "init" ? 4 : 2), name == "init"};
      auto pick = [&] {
        return choose(wanted.count, offer_for(wanted, held, healthy),
                      {std::to_string(random.below(14))});
      };
      auto chosen = pick();
      REQUIRE(chosen);
      REQUIRE(chosen->size() == wanted.count);
      for (const auto& other : held)
        for (const auto& id : *chosen)
          REQUIRE((!other.second.devices.contains(id)
                   || (other.first.first == uid && other.second.ends)));
      held[{uid, name}] = {*chosen, wanted.ends};
      REQUIRE(*pick() == *chosen);
    }
    auto text = devices::to_text({{"a.b/c", held}});
    REQUIRE(devices::from_text(text)->at("a.b/c") == held);
    CHECK_NOTHROW((void)devices::from_text(text.erase(random.below(text.size()), random.below(9))));
  }
  CHECK(devices::choose(2, {{}, {"0"}}, {"1"}).error().message == "2 wanted, 1 healthy and free");
}

} // namespace
} // namespace troupe::kubelet::relief
