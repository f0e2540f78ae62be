#include "actors/storage/patience.hpp"

#include <doctest/doctest.h>

namespace troupe::storage {
namespace {

TEST_CASE("patience: one more timeout for every 20,000 objects, up to a second in all") {
  struct row {
    std::uint64_t objects;
    duration timeout;
    std::uint32_t timeouts;
  };
  for (const auto& r : {row{0, 100ms, 1}, row{19'999, 100ms, 1}, row{20'000, 100ms, 2},
                        row{100'000, 100ms, 6}, row{180'000, 100ms, 10}, row{UINT64_MAX, 100ms, 10},
                        row{1'000'000, 300ms, 3}, row{1'000'000, 1s, 1}, row{1'000'000, 5s, 1}}) {
    CAPTURE(r.objects);
    CAPTURE(r.timeout.count());
    CHECK(patience(r.objects, r.timeout) == r.timeouts);
  }
}

} // namespace
} // namespace troupe::storage
