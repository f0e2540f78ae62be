// Orders, what is held, health, and what is shown of messages.
#include "actors/debug/content.hpp"
#include "actors/debug/health.hpp"
#include "actors/debug/holding.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <set>

namespace troupe::debug {
namespace {

TEST_CASE("order: what is wrong is named") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {"halt?actor=m/a", "no verb halt"},
    {"pause", "PROCESS/PATH"},
    {"pause?actor=/a", "PROCESS/PATH"},
    {"pause?actor=m/a&for=6m", "at most 5m"},
    {"pause?actor=m/a&for=0s", "for=0s"},
    {"delay?actor=m/a&by=soon", "by=soon"},
    {"pause?actor=m/a&message=1", "no option 'message'"},
    {"step?actor=m/a&count=0", "from 1 on"},
    {"drop?actor=m/a&message=-1", "message=-1"}};
  for (const auto& row : rows) {
    CAPTURE(row.first);
    auto read = read_order("/troupe/debug/" + row.first);
    REQUIRE(!read);
    CHECK(read.error().message.find(row.second) != std::string::npos);
  }
  auto good = read_order("/troupe/debug/record?actor=leader%2Fdeployment&for=1h").value();
  CHECK((good.process.empty() && good.path == "leader/deployment" && good.lasts == 1h));
}

TEST_CASE("holding: a rule takes timers only by name, and only so many") {
  holding book{10};
  REQUIRE(book.obey({.what = verb::drop, .object = "web"}, {}));
  book.arrive({.kind = kernel::message_kind::own, .object = "web"}, {});
  for (const auto* object : {"pods/db", "pods/web-1", "pods/web-2"})
    book.arrive({.object = object}, {});
  using enum fate::kind;
  CHECK(book.settle({}) == std::vector<fate>{{drop, 3}, {pass, 1}, {pass, 2}, {pass, 4}});
  CHECK(book.idle());
}

TEST_CASE(
  "holding: whatever is ordered, each message has one end, few wait, and all ends by itself") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    holding book{8};
    std::set<std::uint64_t> open;
    instant now{};
    auto settle = [&] {
      for (const auto& f : book.settle(now))
        if (f.what == fate::kind::copy)
          REQUIRE((open.contains(f.id) && open.insert(f.as).second));
        else
          REQUIRE(open.erase(f.id) == 1);
    };
    for (int i = 0; i < 200; ++i, now += 1s) {
      auto id = book.arrive({}, now);
      open.insert(id);
      order o{
        .what = static_cast<verb>(random.between(1, 6)), .by = 3s, .count = random.between(1, 3)};
      if (o.what >= verb::drop && random.chance(1, 2))
        o.message = id - random.below(3);
      (void)book.obey(o, now);
      settle();
      REQUIRE(open.size() <= 8);
    }
    now += 30s;
    settle();
    CHECK((open.empty() && book.idle()));
  }
}

TEST_CASE("health: busy, slow and stuck") {
  struct row {
    kernel::vitals before, now;
    std::string state;
    double busy;
  };
  const std::vector<row> rows{
    {{}, {}, "ok", 0},
    {{.messages = 5, .worked = 9s}, {.messages = 105, .worked = 10s}, "ok", 0.5},
    {{}, {.messages = 10, .worked = 1s}, "slow", 0.5},
    {{}, {.messages = 2, .waited = 1s}, "slow", 0},
    {{.at_hand_for = 1s}, {.at_hand_for = 3s}, "stuck", 1},
    {{.waiting = 1}, {.waiting = 4}, "stuck", 0},
    {{}, {.waiting = 4}, "ok", 0},
    {{.id = 1, .waiting = 3, .messages = 99, .worked = 9s}, {.id = 2, .waiting = 1}, "ok", 0}};
  for (const auto& r : rows) {
    auto found = health_of({r.before}, {r.now}, 2s).at(0);
    CHECK(found.state == r.state);
    CHECK(found.busy == r.busy);
  }
}

TEST_CASE("content: no Secret's value and no token is shown") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {R"({"kind":"Secret","data":{"a":"xyzzy"},"stringData":{"b":"xyzzy"}})", ""},
    {R"({"kind":"SecretList","items":[{"data":{"a":"xyzzy"}}]})", ""},
    {R"({"kind":"Table","rows":[{"object":{"metadata":{"annotations":{
       "kubectl.kubernetes.io/last-applied-configuration":"{\"a\":\"xyzzy\",\"kind\":\"Secret\"}"}}}}]})",
     ""},
    {R"({"data":{"a":"xyzzy"}})", "secrets"},
    {R"([{"op":"add","path":"/data/a","value":"xyzzy"}])", "secrets"},
    {"data: {a: xyzzy}", "secrets"},
    {R"({"spec":{"token":"xyzzy"},"status":{"token":"xyzzy"}})", ""}};
  for (const auto& [body, resource] : rows)
    CHECK(line_of(shown_body(body, resource)).find("xyzzy") == std::string::npos);
  CHECK(shown_body(R"({"kind":"ConfigMap","data":{"a":"xyzzy"}})")["data"]["a"] == "xyzzy");
}

} // namespace
} // namespace troupe::debug
