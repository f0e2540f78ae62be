#include "config/batch/cron.hpp"

#include "config/batch/words.hpp"
#include "config/batch/zones.hpp"

#include <absl/time/time.h>
#include <algorithm>
#include <cctype>
#include <map>

namespace troupe::batch {
namespace {

constexpr duration year = 366 * 24h;
constexpr duration longest_gap = 8 * year; // between two 29 Februaries
constexpr instant end_of_time{230 * year}; // far enough from where an instant overflows
constexpr duration longest_every = 50 * year;

struct bounds {
  std::int64_t low = 0;
  std::int64_t high = 0;
  std::string_view names{}; // three letters for each value from `low` on
  bool wraps = false;       // high + 1 is another way to write `low`
};

result<std::int64_t> value_of(std::string_view text, const bounds& in) {
  if (auto number = natural(text))
    return *number;
  std::string word{text};
  auto upper = word;
  for (auto& c : upper)
    c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  for (std::size_t at = 0; at < in.names.size(); at += 3)
    if (in.names.substr(at, 3) == upper)
      return in.low + static_cast<std::int64_t>(at / 3);
  return malformed("failed to parse int from " + word + ": strconv.Atoi: parsing \"" + word
                   + "\": invalid syntax");
}

/// `*`, `a` or `a-b`, each with or without `/step`.
result<void> add_range(std::string_view text, const bounds& in, schedule::field& to) {
  auto wrong = [&](const std::string& what) { return malformed(what + ": " + std::string{text}); };
  auto shown = [](std::int64_t n) { return " (" + std::to_string(n) + ")"; };
  auto stepped = pieces(text, "/");
  auto ends = pieces(stepped[0], "-");
  if (stepped.size() > 2)
    return wrong("too many slashes");
  if (ends.size() > 2)
    return wrong("too many hyphens");
  bool star = stepped[0] == "*" || stepped[0] == "?";
  auto first = in.low;
  auto last = in.high;
  std::int64_t step = 1;
  if (!star) {
    OR_RETURN(first, value_of(ends.front(), in));
    OR_RETURN(last, value_of(ends.back(), in));
  }
  if (stepped.size() == 2) {
    OR_RETURN(step, value_of(stepped[1], {}));
    if (ends.size() == 1)
      last = std::max(last, in.high);
  }
  if (first < in.low)
    return wrong("beginning of range" + shown(first) + " below minimum" + shown(in.low));
  if (last > in.high + (in.wraps ? 1 : 0))
    return wrong("end of range" + shown(last) + " above maximum" + shown(in.high));
  if (first > last)
    return wrong("beginning of range" + shown(first) + " beyond end of range" + shown(last));
  if (step == 0)
    return wrong("step of range should be a positive number");
  for (auto value = first; value <= last; value += step)
    to.values.set(static_cast<std::size_t>(value > in.high ? in.low : value));
  to.any = to.any || (star && step == 1);
  return {};
}

result<schedule::field> field_of(std::string_view text, const bounds& in) {
  schedule::field out;
  for (auto range : pieces(text, ","))
    CHECK_RETURN(add_range(range, in, out));
  return out;
}

result<duration> interval_of(const std::string& text) {
  absl::Duration span;
  if (!absl::ParseDuration(text, &span) || span > absl::FromChrono(longest_every))
    return malformed("failed to parse duration @every " + text + ": time: invalid duration \""
                     + text + "\"");
  return duration{std::max<std::chrono::seconds>(absl::ToChronoSeconds(span), 1s)};
}

result<std::string_view> fields_of_descriptor(std::string_view text) {
  static const std::map<std::string_view, std::string_view> all{
    {"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}, {"@monthly", "0 0 1 * *"},
    {"@weekly", "0 0 * * 0"}, {"@daily", "0 0 * * *"},    {"@midnight", "0 0 * * *"},
    {"@hourly", "0 * * * *"}};
  auto found = all.find(text);
  if (found == all.end())
    return malformed("unrecognized descriptor: " + std::string{text});
  return found->second;
}

} // namespace

result<void> check_zone(const std::string& name) {
  if (auto zone = load_zone(name); !zone)
    return zone.error();
  return {};
}

result<schedule> schedule::parse(std::string_view text, const std::string& zone) {
  CHECK_RETURN(check_zone(zone));
  schedule out;
  out.zone_ = zone;
  if (constexpr std::string_view every = "@every "; text.starts_with(every)) {
    OR_RETURN(out.every_, interval_of(std::string{text.substr(every.size())}));
    return out;
  }
  if (text.starts_with('@')) {
    OR_RETURN(text, fields_of_descriptor(text));
  }
  auto fields = pieces(text, " \t\r\n");
  std::erase(fields, std::string_view{});
  if (fields.size() != 5)
    return malformed("expected exactly 5 fields, found " + std::to_string(fields.size()) + ": ["
                     + std::string{text} + "]");
  OR_RETURN(out.minutes_, field_of(fields[0], {0, 59}));
  OR_RETURN(out.hours_, field_of(fields[1], {0, 23}));
  OR_RETURN(out.days_, field_of(fields[2], {1, 31}));
  OR_RETURN(out.months_, field_of(fields[3], {1, 12, "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC"}));
  OR_RETURN(out.weekdays_, field_of(fields[4], {0, 6, "SUNMONTUEWEDTHUFRISAT", true}));
  return out;
}

bool schedule::runs_on(int month, int day, int weekday) const {
  bool by_date = days_.values[day];
  bool by_week = weekdays_.values[weekday];
  // Where both are restricted, either is enough.
  return months_.values[month]
         && (days_.any || weekdays_.any ? by_date && by_week : by_date || by_week);
}

std::optional<instant> schedule::next(instant after) const {
  if (after > end_of_time)
    return std::nullopt;
  after = std::max(after, instant{});
  if (every_ > 0s)
    return std::chrono::floor<std::chrono::seconds>(after) + every_;
  auto loaded = load_zone(zone_);
  if (!loaded) // its file was removed since parse
    return std::nullopt;
  const auto zone = *loaded;
  // No stride passes a match when the clocks change within it: they change on quarter hours, by two
  // hours at most.
  for (instant t = std::chrono::floor<std::chrono::minutes>(after) + 1min;
       t <= after + longest_gap;) {
    auto wall = zone.At(absl::FromChrono(t)).cs;
    auto weekday = (static_cast<int>(absl::GetWeekday(wall)) + 1) % 7;
    bool today = runs_on(wall.month(), wall.day(), weekday);
    if (!today && wall.hour() < 22)
      t += (22 - wall.hour()) * 1h - wall.minute() * 1min;
    else if (!today || !hours_.values[wall.hour()])
      t += (15 - wall.minute() % 15) * 1min;
    else if (!minutes_.values[wall.minute()])
      t += 1min;
    else
      return t;
  }
  return std::nullopt;
}

std::optional<instant> schedule::last(instant after, instant until) const {
  auto found = next(after);
  if (!found || *found > until)
    return std::nullopt;
  if (every_ > 0s)
    return *found + (until - *found) / every_ * every_;
  while (until - *found >= 1min) {
    auto middle = *found + (until - *found) / 2;
    if (auto later = next(middle); later && *later <= until)
      found = later;
    else
      until = middle;
  }
  return found;
}

} // namespace troupe::batch
