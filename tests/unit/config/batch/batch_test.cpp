#include "config/api/object.hpp"
#include "config/base/random.hpp"
#include "config/batch/cron.hpp"
#include "config/batch/indexes.hpp"

#include <doctest/doctest.h>

#include <absl/time/time.h>
#include <array>
#include <set>

namespace troupe::batch {
namespace {

instant utc(const std::string& minute) { return api::parse_time(minute + ":00Z").value(); }

TEST_CASE("cron: the next time") {
  const std::vector<std::array<std::string, 4>> rows{
    {"*/15 * * * *", "UTC", "2026-01-01T00:15", "2026-01-01T00:30"},
    {"50/5 9-17/4 ? * mon-FRI", "UTC", "2026-01-02T17:55", "2026-01-05T09:50"},
    {"0 0 13 * 5", "UTC", "2026-01-09T00:00", "2026-01-13T00:00"}, // either day
    {"0 0 * * 7", "UTC", "2026-01-01T00:00", "2026-01-04T00:00"},
    {"0 0 29 feb *", "UTC", "2096-03-01T00:00", "2104-02-29T00:00"},
    {"@monthly", "Asia/Tokyo", "2026-01-01T00:00", "2026-01-31T15:00"},
    {"@every 1h30m", "UTC", "2026-01-01T00:07", "2026-01-01T01:37"},
    {"30 2 * * *", "Europe/Berlin", "2024-03-30T01:30", "2024-04-01T00:30"}, // skipped
    {"30 2 * * *", "Europe/Berlin", "2024-10-27T00:30", "2024-10-27T01:30"}, // repeated
    {"0 0 * * 1", "Europe/Berlin", "2024-03-30T00:00", "2024-03-31T22:00"},  // after a short day
    {"50 3 * * *", "Pacific/Chatham", "2024-09-28T12:00", "2024-09-28T14:05"}};
  for (const auto& row : rows) {
    auto next = schedule::parse(row[0], row[1])->next(utc(row[2]));
    CHECK_MESSAGE(api::format_time(next.value_or(instant{})) == row[3] + ":00Z", row[0]);
  }
  CHECK_FALSE(schedule::parse("0 0 31 4 *")->next(utc("2026-01-01T00:00")).has_value());
}

TEST_CASE("cron: what is wrong") {
  const std::map<std::string, std::string> rows{
    {"60 * * * *", "end of range (60) above maximum (59): 60"},
    {"* * 0 * *", "beginning of range (0) below minimum (1): 0"},
    {"5-1 * * * *", "beginning of range (5) beyond end of range (1): 5-1"},
    {"*/0 * * * *", "step of range should be a positive number: */0"},
    {"1-2-3 * * * *", "too many hyphens: 1-2-3"},
    {"x * * * *", R"(failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax)"},
    {"@every day", R"(failed to parse duration @every day: time: invalid duration "day")"}};
  for (const auto& row : rows)
    CHECK(schedule::parse(row.first).error().message == row.second);
  for (std::string zone : {"Mars/Olympus", "Europe", "", "/UTC", "Europe/../UTC", "leapseconds"})
    CHECK(check_zone(zone).error().message == "unknown time zone " + zone);
}

TEST_CASE("cron: next and last agree with a look at every minute, while clocks change") {
  random_source random{1};
  for (auto [name, day] : {std::pair{"Europe/Berlin", "2024-10-26"},
                           {"America/Santiago", "2024-09-07"},
                           {"America/Santiago", "2024-04-06"},
                           {"Australia/Lord_Howe", "2024-10-04"},
                           {"Antarctica/Troll", "2024-03-30"}})
    for (int round = 0; round < 20; ++round) {
      auto minutes = random.between(20, 60);
      auto hours = random.between(1, 5);
      auto days = random.between(1, 3);
      auto line = "*/" + std::to_string(minutes) + " */" + std::to_string(hours) + " */"
                  + std::to_string(days) + " * *";
      CAPTURE(line);
      auto times = schedule::parse(line, name).value();
      absl::TimeZone zone;
      absl::LoadTimeZone(name, &zone);
      auto start = utc(std::string{day} + "T00:00");
      auto previous = start;
      for (auto t = start + 1min; t <= start + 96h; t += 1min) {
        auto wall = zone.At(absl::FromChrono(t)).cs;
        if (wall.minute() % minutes == 0 && wall.hour() % hours == 0
            && (wall.day() - 1) % days == 0)
          REQUIRE((times.next(std::exchange(previous, t)) == t));
      }
      CHECK((times.last(start, start + 96h) == previous));
    }
}

TEST_CASE("indexes: they behave as a set of numbers, and are read as they were written") {
  random_source random{2};
  auto some = indexes::parse("3-9,20,21,30-35").value();
  CHECK(some.text() == "3-9,20,21,30-35");
  for (int round = 0; round < 200; ++round) {
    indexes set;
    std::set<std::int64_t> model;
    for (auto n = random.below(60); n > 0; --n)
      set.add(*model.insert(static_cast<std::int64_t>(random.below(40))).first);
    for (std::int64_t i = 0; i <= 40; ++i)
      REQUIRE(set.contains(i) == model.contains(i));
    CHECK(set.below(25).size() == std::distance(model.begin(), model.lower_bound(25)));
    CHECK(set.shared_with(some)
          == std::count_if(model.begin(), model.end(), [&](auto i) { return some.contains(i); }));
    CHECK((indexes::parse(set.text()).value() == set));
  }
  for (const auto* text : {"1,1", "2-1", "1-2-3", "a", "1,", "-1", "10", "99999999999"})
    CHECK_FALSE(indexes::parse(text, 10).has_value());
}

} // namespace
} // namespace troupe::batch
