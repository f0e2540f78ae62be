#include "actors/main/upkeep/snapshot_plan.hpp"

#include <algorithm>
#include <ctime>

namespace troupe::upkeep {
namespace {

constexpr auto time_in_names = "-%Y%m%dT%H%M%SZ.snapshot";

/// Newest first.
std::vector<instant> times_until(const snapshot_rules& by, const std::vector<std::string>& names,
                                 instant now) {
  std::vector<instant> out;
  for (const auto& name : names)
    if (auto taken = time_in_name(by, name); taken && *taken <= now)
      out.push_back(*taken);
  std::ranges::sort(out, std::greater{});
  return out;
}

} // namespace

std::string snapshot_name(const snapshot_rules& by, instant taken) {
  const std::time_t seconds = taken.time_since_epoch() / 1s;
  std::tm parts{};
  char text[64] = {};
  gmtime_r(&seconds, &parts);
  return by.prefix + std::string{text, std::strftime(text, sizeof text, time_in_names, &parts)};
}

std::optional<instant> time_in_name(const snapshot_rules& by, const std::string& name) {
  std::tm parts{};
  if (!name.starts_with(by.prefix)
      || strptime(name.c_str() + by.prefix.size(), time_in_names, &parts) == nullptr)
    return std::nullopt;
  const auto seconds = timegm(&parts);
  if (seconds < 0 || seconds > duration::max() / 1s)
    return std::nullopt;
  const instant taken{std::chrono::seconds{seconds}};
  return snapshot_name(by, taken) == name ? std::optional{taken} : std::nullopt;
}

bool snapshot_due(const snapshot_rules& by, const std::vector<std::string>& names, instant set_up,
                  instant now) {
  const auto times = times_until(by, names, now);
  if (!times.empty())
    return now - times.front() >= by.interval;
  return set_up > now || now - set_up >= std::min<duration>(by.interval, 1h);
}

std::vector<std::string> surplus(const snapshot_rules& by, const std::vector<std::string>& names,
                                 instant now) {
  const auto times = times_until(by, names, now);
  std::vector<std::string> out;
  for (auto i = by.retention; i < times.size(); ++i)
    out.push_back(snapshot_name(by, times[i]));
  return out;
}

} // namespace troupe::upkeep
