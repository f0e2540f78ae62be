#include "actors/controllers/event_ttl/due.hpp"

#include <doctest/doctest.h>

namespace troupe::event_ttl {
namespace {

instant second(int s) { return instant{} + std::chrono::seconds{s}; }

std::string names_of(const std::vector<noted>& those) {
  std::string out;
  for (const auto& one : those)
    out += one.name + '@' + to_string(one.version) + ' ';
  return out;
}

TEST_CASE("events: the newest version of each ends in its time, the soonest first") {
  due_events due;
  due.note({"a", "late", revision{1}, second(30), worth::held});
  due.note({"a", "again", revision{2}, second(5)});
  due.note({"a", "again", revision{4}, second(20), worth::warning});
  due.note({"a", "again", revision{2}, second(6)}); // its deletion failed meanwhile
  due.note({"b", "soon", revision{3}, second(10)});
  due.note({"b", "gone", revision{5}, second(1)});
  due.forget("b", "gone");
  due.forget("c", "unknown");
  CHECK(due.take(second(9), 10).empty());
  CHECK(names_of(due.take(second(100), 2)) == "soon@3 again@4 ");
  CHECK(names_of(due.take(second(100), 10)) == "late@1 ");
  CHECK(due.size() == 0);
}

TEST_CASE("events: too many are taken from the largest namespace, old Normal ones first") {
  due_events due;
  due.note({"quiet", "few", revision{1}, second(1)});
  due.note({"noisy", "held", revision{2}, second(2), worth::held});
  for (int i = 3; i < 9; ++i)
    due.note({"noisy", i < 6 ? "w" + std::to_string(i) : "n" + std::to_string(i),
              static_cast<revision>(i), second(i), i < 6 ? worth::warning : worth::normal});
  CHECK(due.take_excess(7, 10).empty());
  CHECK(names_of(due.take_excess(2, 2)) == "n6@6 n7@7 ");
  CHECK(names_of(due.take_excess(2, 10)) == "n8@8 w3@3 w4@4 ");
  CHECK(names_of(due.take(second(100), 10)) == "few@1 held@2 w5@5 ");
}

TEST_CASE("events: how old one is, it says itself") {
  auto said = [](const std::string& rest) {
    api::object o;
    o.meta.created = api::parse_time("2026-01-01T00:00:00Z").value();
    o.body = share("{\"kind\":\"Event\"" + rest + "}");
    return api::format_time(written(o));
  };
  CHECK(said("") == "2026-01-01T00:00:00Z");
  CHECK(said(R"(,"lastTimestamp":"2026-01-01T00:10:00Z")") == "2026-01-01T00:10:00Z");
  CHECK(said(R"(,"eventTime":"2026-01-01T00:20:00.000000Z","lastTimestamp":null)")
        == "2026-01-01T00:20:00Z");
  CHECK(said(R"(,"series":{"count":2,"lastObservedTime":"2026-01-01T00:30:00.000000Z"})")
        == "2026-01-01T00:30:00Z");
}

} // namespace
} // namespace troupe::event_ttl
