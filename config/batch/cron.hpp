// The schedule of a CronJob: five fields, `@daily` and its kin, or `@every 1h30m`.
//
//   OR_RETURN(auto nightly, batch::schedule::parse("30 2 * * MON-FRI", "Europe/Berlin"));
//   nightly.next(now)
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <bitset>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::batch {

/// Whether the system's tz database has this zone; fails with `invalid` in Kubernetes' words. A
/// zone's file is read once in a process.
result<void> check_zone(const std::string& name);

class schedule {
public:
  /// Fails with `invalid` in Kubernetes' words.
  static result<schedule> parse(std::string_view text, const std::string& zone = "UTC");

  /// The first time later than `after`; nullopt: never (30 February). It goes by the zone's wall
  /// clock: a time that summer time skips does not come, one that it repeats comes twice.
  std::optional<instant> next(instant after) const;
  /// The last time in (after, until], in logarithmic time; nullopt: there is none.
  std::optional<instant> last(instant after, instant until) const;

  /// The values that one of the five fields allows.
  struct field {
    std::bitset<60> values;
    bool any = false; // written as `*` or `?`
  };

private:
  /// `weekday`: 0 is Sunday.
  bool runs_on(int month, int day, int weekday) const;

  field minutes_, hours_, days_, months_, weekdays_;
  duration every_{}; // of `@every`, in whole seconds; zero: the fields hold
  std::string zone_;
};

} // namespace troupe::batch
