// Timestamps, of the years 1 to 9999, and durations, of 292 years either way.
#include "config/batch/zones.hpp"
#include "config/cel/library/shared.hpp"

#include <absl/time/time.h>
#include <array>
#include <re2/re2.h>

namespace troupe::cel {
namespace {

constexpr std::int64_t nanos_a_second = 1'000'000'000;

absl::Duration span_of(const value& v) {
  return v.is(kind::duration) ? absl::Nanoseconds(v.integer)
                              : absl::Seconds(v.integer) + absl::Nanoseconds(v.size);
}
absl::Time time_of(const value& v) { return absl::UnixEpoch() + span_of(v); }

value of_time(absl::Time t, int zone = 0) {
  constexpr std::int64_t first_second = -62'135'596'800;
  constexpr std::int64_t last_second = 253'402'300'799;
  auto out = of_integer(absl::ToUnixSeconds(t), kind::timestamp);
  if (out.integer < first_second || out.integer > last_second)
    return of_error("timestamp overflow");
  out.size = static_cast<std::uint32_t>(absl::ToInt64Nanoseconds(t - time_of(out)));
  out.zone = static_cast<std::int16_t>(zone);
  return out;
}

value of_span(absl::Duration d) {
  if (d < absl::Nanoseconds(INT64_MIN) || d > absl::Nanoseconds(INT64_MAX))
    return of_error("integer overflow");
  return of_integer(absl::ToInt64Nanoseconds(d), kind::duration);
}

value read_duration(std::string_view given) {
  static const re2::RE2 micro{"[µμ]"};
  std::string text{given};
  re2::RE2::GlobalReplace(&text, micro, "u");
  absl::Duration out;
  return absl::ParseDuration(text, &out)
           ? of_span(out)
           : of_error("type conversion error from 'string' to 'google.protobuf.Duration'");
}

/// A time as the clocks of a zone show it: "+05:30", or a name of the machine's zone tables.
std::optional<absl::CivilSecond> on_clocks_of(const std::string& zone, absl::Time t) {
  static const re2::RE2 offset{R"([-+]?([01]?\d|2[0-3]):([0-5]?\d))"};
  auto found = absl::UTCTimeZone();
  if (int hours = 0, minutes = 0; re2::RE2::FullMatch(zone, offset, &hours, &minutes))
    t += absl::Minutes(60 * hours + minutes) * (zone[0] == '-' ? -1 : 1);
  else if (!zone.empty() && zone != "Local") {
    auto named = batch::load_zone(zone);
    if (!named)
      return std::nullopt;
    found = *named;
  }
  return absl::ToCivilSecond(t, found);
}

constexpr std::array calendar_parts{
  ".getFullYear",  ".getMonth", ".getDate",    ".getDayOfMonth", ".getDayOfYear",
  ".getDayOfWeek", ".getHours", ".getMinutes", ".getSeconds",    ".getMilliseconds"};

value calendar_part(std::size_t which, arguments a, evaluation& run) {
  const std::string zone{a.size() == 2 ? a[1].text() : ""};
  run.work(100 + zone.size());
  auto t = on_clocks_of(zone, time_of(a[0]));
  if (!t)
    return run.error("unknown time zone " + zone);
  auto since_sunday = (static_cast<int>(absl::GetWeekday(*t)) + 1) % 7;
  const std::array<std::int64_t, calendar_parts.size()> all{
    t->year(),    t->month() - 1, t->day(),    t->day() - 1, absl::GetYearDay(*t) - 1,
    since_sunday, t->hour(),      t->minute(), t->second(),  a[0].size / 1'000'000};
  return of_integer(all[which]);
}

template <std::size_t Row = 0> void add_calendar(function_table& to) {
  for (const auto* form : {"Timestamp -> int", "Timestamp string -> int"})
    to.add(calendar_parts[Row], form,
           [](arguments a, evaluation& run) { return calendar_part(Row, a, run); });
  if constexpr (Row + 1 < calendar_parts.size())
    add_calendar<Row + 1>(to);
}

template <std::int64_t Seconds> value whole_units(arguments a, evaluation&) {
  return of_integer(a[0].integer / (Seconds * nanos_a_second));
}

template <value (*Read)(std::string_view)> value read_time(arguments a, evaluation& run) {
  run.work(a[0].size);
  return Read(a[0].text());
}

} // namespace

value read_timestamp(std::string_view given) {
  static const re2::RE2 form{R"(\d{4}-\d\d-\d\dT\d\d:\d\d:[0-5]\d(\.\d+)?(Z|[-+]\d\d:\d\d))"};
  const std::string text{given};
  absl::Time out;
  if (!re2::RE2::FullMatch(text, form) || !absl::ParseTime(absl::RFC3339_full, text, &out, nullptr))
    return of_error("type conversion error from 'string' to 'google.protobuf.Timestamp'");
  if (text.ends_with('Z'))
    return of_time(out);
  auto zone = text.substr(text.size() - 6); // +01:30
  auto minutes = 60 * std::stoi(zone.substr(1)) + std::stoi(zone.substr(4));
  return of_time(out, zone[0] == '-' ? -minutes : minutes);
}

value read_lenient_duration(std::string_view text) {
  auto strict = read_duration(text);
  if (!strict.failed())
    return strict;
  static const re2::RE2 part{R"(\s*(\d+)\s*([a-zµ]+))"};
  // by how a unit starts, the first that fits
  constexpr auto units =
    std::to_array<std::pair<std::string_view, absl::Duration>>({{"n", absl::Nanoseconds(1)},
                                                                {"u", absl::Microseconds(1)},
                                                                {"µ", absl::Microseconds(1)},
                                                                {"micro", absl::Microseconds(1)},
                                                                {"ms", absl::Milliseconds(1)},
                                                                {"milli", absl::Milliseconds(1)},
                                                                {"s", absl::Seconds(1)},
                                                                {"m", absl::Minutes(1)},
                                                                {"h", absl::Hours(1)},
                                                                {"d", absl::Hours(24)},
                                                                {"w", absl::Hours(7 * 24)}});
  re2::StringPiece rest{text.data(), text.size()};
  absl::Duration sum;
  std::string unit;
  for (std::int64_t count = 0; re2::RE2::Consume(&rest, part, &count, &unit);) {
    auto at = std::ranges::find_if(units, [&](auto& u) { return unit.starts_with(u.first); });
    if (at == units.end())
      return strict;
    sum += at->second * count;
  }
  return rest.empty() && !text.empty() ? of_span(sum) : strict;
}

std::string time_text(const value& v) {
  if (v.is(kind::timestamp))
    return absl::FormatTime(v.zone == 0 ? "%E4Y-%m-%dT%H:%M:%E*SZ" : "%E4Y-%m-%dT%H:%M:%E*S%Ez",
                            time_of(v), absl::FixedTimeZone(60 * v.zone));
  auto fraction = std::to_string(nanos_a_second + std::abs(v.integer % nanos_a_second));
  fraction[0] = '.';
  fraction.erase(fraction.find_last_not_of(".0") + 1);
  return (v.integer < 0 ? "-" : "") + std::to_string(std::abs(v.integer / nanos_a_second))
         + fraction + "s";
}

void add_times(function_table& to) {
  to.add("timestamp", "string -> Timestamp", read_time<read_timestamp>);
  to.add("timestamp", "Timestamp -> Timestamp", first_argument);
  to.add("timestamp", "int -> Timestamp",
         [](arguments a, evaluation&) { return of_time(absl::FromUnixSeconds(a[0].integer)); });
  to.add("duration", "string -> Duration", read_time<read_duration>);
  to.add("duration", "# -> Duration; Duration int",
         [](arguments a, evaluation&) { return of_integer(a[0].integer, kind::duration); });
  for (const auto* form : {"Timestamp Duration -> Timestamp", "Duration Timestamp -> Timestamp"})
    to.add("_+_", form, [](arguments a, evaluation&) {
      return of_time(time_of(a[0]) + span_of(a[1]), a[0].zone + a[1].zone);
    });
  to.add("_-_", "Timestamp Duration -> Timestamp", [](arguments a, evaluation&) {
    return of_time(time_of(a[0]) - span_of(a[1]), a[0].zone);
  });
  to.add("_-_", "Timestamp Timestamp -> Duration",
         [](arguments a, evaluation&) { return of_span(time_of(a[0]) - time_of(a[1])); });
  add_calendar(to);
  to.add(".getHours", "Duration -> int", whole_units<3600>);
  to.add(".getMinutes", "Duration -> int", whole_units<60>);
  to.add(".getSeconds", "Duration -> int", whole_units<1>);
  to.add(".getMilliseconds", "Duration -> int", [](arguments a, evaluation& run) {
    auto all = a[0].integer / 1'000'000;
    return of_integer(run.as_kubernetes() ? all : all % 1000);
  });
}

} // namespace troupe::cel
