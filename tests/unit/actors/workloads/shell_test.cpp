// What the reconciler does for the sake of large and of counted workloads.
#include "actors/controllers/shell/event_budget.hpp"
#include "actors/controllers/shell/recount.hpp"

#include <doctest/doctest.h>

namespace troupe::control {
namespace {

TEST_CASE("event budget: a flood of one reason is thinned, and others are heard") {
  event_budget budget;
  auto admitted = [&](const char* why, duration at) {
    int out = 0;
    for (int i = 0; i < 100; ++i)
      out += budget.admits({.about = {.name = "a"}, .reason = why}, instant{at}) ? 1 : 0;
    return out;
  };
  CHECK(admitted("Created", 0s) == 25);
  CHECK(admitted("Completed", 1s) == 25);
  CHECK(admitted("Created", 9s) == 0);
  CHECK(admitted("Created", 20s) == 2);
  CHECK(admitted("Created", 1h) == 25);
}

TEST_CASE("recount: a cache is trusted when it has come as far as the list") {
  cache known{{of::pods}};
  auto put = [&](const char* name, std::uint64_t version, const char* app) {
    api::object pod{.meta = {.name = name,
                             .ns = "n",
                             .uid = name,
                             .version = revision{version},
                             .labels = {{"app", app}}}};
    known.put(of::pods, std::make_shared<const api::object>(pod), [](auto&&...) {});
  };
  api::response listed;
  listed.body = share(R"({"metadata":{"resourceVersion":"9"},
    "items":[{"metadata":{"name":"a","uid":"a","resourceVersion":"7"}}]})");
  auto from = [&] { return trusted_from(known, {of::pods, "n", "app=x"}, listed); };
  CHECK_FALSE(from().has_value());
  put("a", 3, "x");
  put("unselected", 4, "y");
  put("newer", 10, "x");
  CHECK((from() == revision{7}));
  put("gone", 5, "x");
  CHECK_FALSE(from().has_value());
}

} // namespace
} // namespace troupe::control
