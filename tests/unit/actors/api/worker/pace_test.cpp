// Who pauses after an expensive request, and for how long.
#include "actors/api/worker/pace.hpp"

#include <doctest/doctest.h>

namespace troupe::api_worker {
namespace {

TEST_CASE("pace: an expensive request pauses its namespace's service accounts and nobody else") {
  const instant now{1h};
  pace all;
  all.spent("ann", 10ms, now);
  all.spent("system:serviceaccount:a:one", 200ms, now);
  all.spent("bob", 1min, now);
  CHECK(all.pause_of("ann", now) == 0ms);
  CHECK(all.pause_of("system:serviceaccount:a:two", now + 40ms) == 60ms);
  CHECK(all.pause_of("system:serviceaccount:a:two", now + 100ms) == 0ms);
  CHECK(all.pause_of("system:serviceaccount:b:one", now) == 0ms);
  CHECK(all.pause_of("bob", now) == 250ms);
  CHECK(all.pause_of("bob", now - 1min) == 0ms); // the clock was set back
}

TEST_CASE("pace: only so many requests wait for the end of one pause") {
  const instant now{1h};
  pace all;
  all.spent("ann", 1s, now);
  int held = 0;
  for (int i = 0; i < 200; ++i)
    held += all.hold("ann") ? 1 : 0;
  CHECK(held == 128);
  all.spent("ann", 1s, now + 2s);
  CHECK(all.hold("ann"));
}

} // namespace
} // namespace troupe::api_worker
