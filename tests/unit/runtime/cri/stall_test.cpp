// When a pull counts as stalled.
#include "config/base/random.hpp"
#include "runtime/cri/stall.hpp"

#include <doctest/doctest.h>

#include <functional>

namespace troupe::cri {
namespace {

constexpr std::int64_t mib = 1 << 20;

/// The second at which it is given up, with a look each second and a deadline of a minute; 0:
/// never.
int stalls_at(const std::function<pull_sight(std::int64_t)>& at, bool shares_slots = false) {
  stall_watch watch(1min, shares_slots);
  for (int second = 0; second < 1000; ++second)
    if (watch.stalled(at(second), std::chrono::seconds{second}))
      return second;
  return 0;
}

connections receiving(std::int64_t bytes) { return {{7, static_cast<std::uint64_t>(bytes)}}; }

TEST_CASE("cri: a pull stalls when it waits for its registry in vain") {
  auto beside_another = [](std::int64_t s) {
    return pull_sight{2, {{"layer", 0}}, s * mib, receiving(s * mib)};
  };
  CHECK(stalls_at([](std::int64_t) { return pull_sight{}; }) == 60); // no manifest comes
  CHECK(stalls_at([](std::int64_t) { return pull_sight{2, {{"layer", 0}}}; }) == 60);
  CHECK(stalls_at([](std::int64_t s) { return pull_sight{2, {{"l", std::min(s, 100L)}}}; }) == 160);
  CHECK(stalls_at(beside_another) == 60);
  CHECK(stalls_at(beside_another, true) == 0);                       // it may be queued
  CHECK(stalls_at([](std::int64_t) { return pull_sight{2}; }) == 0); // it unpacks
  CHECK(stalls_at([](std::int64_t s) {                               // a trickle that ends
          return pull_sight{2, {{"layer", 0}}, 0, receiving(std::min(s, 300L))};
        })
        == 360);
}

TEST_CASE("cri: no pull stalls that gets a byte within each deadline") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    auto most = 1ULL << random.below(24);
    auto every = static_cast<std::int64_t>(1 + random.below(60));
    std::int64_t bytes = 0;
    CHECK(stalls_at([&](std::int64_t s) {
            bytes += s % every == 0 ? static_cast<std::int64_t>(1 + random.below(most)) : 0;
            return pull_sight{2, {{"layer", bytes / mib * mib}}, 0, receiving(bytes)};
          })
          == 0);
  }
}

TEST_CASE("cri: containerd limits the downloads of all pulls together from 2.1 on") {
  for (const char* version : {"1.6.20~ds1", "v1.7.24", "v2.0.5"})
    CHECK_FALSE(shares_download_slots(version));
  for (const char* version : {"v2.1.4", "2.10.0", ""})
    CHECK(shares_download_slots(version));
}

} // namespace
} // namespace troupe::cri
