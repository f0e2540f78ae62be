#include "actors/main/process/link_trouble.hpp"

#include <doctest/doctest.h>

using namespace troupe;

TEST_CASE("link trouble: each cause is told once, and ends with the link") {
  program::link_trouble trouble;
  const program::link_trouble::moment start{};
  auto fails = [&](const char* why, duration at) {
    return trouble.failed("m1", {"10.0.0.1", 7443}, {.reason = reason::unavailable, .message = why},
                          start + at);
  };
  CHECK(fails("refused", 0s).empty());
  CHECK(trouble.findings(start).empty());
  CHECK(fails("refused", 3s).find("m1 at 10.0.0.1:7443: refused") != std::string::npos);
  CHECK(fails("refused", 4s).empty());
  CHECK(trouble.findings(start + 4s).at(0).reason == "MasterUnreachable");
  CHECK(trouble.linked("m2").empty());
  CHECK(trouble.findings(start + 4s).empty());
  CHECK(!fails("certificate expired", 5s).empty());
  CHECK(trouble.findings(start + 5s).at(0).reason == "LinkRefused");
  CHECK(trouble.findings(start + 1min).empty());
  CHECK(!trouble.linked("m1").empty());
  CHECK(trouble.findings(start + 5s).empty());
}
