#include "actors/chaos/run/schedule.hpp"

#include "actors/chaos/model/span.hpp"
#include "config/base/random.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

/// In whole milliseconds, since orders carry no less.
duration drawn(const span_range& from, random_source& chance) {
  const auto width =
    static_cast<std::uint64_t>(std::max<duration>(from.most - from.least, 0s) / 1ms);
  return from.least + 1ms * static_cast<std::int64_t>(chance.below(width + 1));
}

} // namespace

result<std::vector<planned_fault>> schedule_of(const scenario& what, std::uint64_t seed) {
  std::vector<planned_fault> out;
  random_source seeds{seed};
  for (std::size_t i = 0; i < what.faults.size(); ++i) {
    const auto& rule = what.faults[i];
    random_source chance{seeds()};
    auto at = rule.at ? *rule.at : drawn({0s, drawn(rule.every, chance) - 1ms}, chance);
    for (; at < what.lasts; at += drawn(rule.every, chance)) {
      if (out.size() == most_faults)
        return failure{.reason = reason::bad_request,
                       .message = "there would be more than " + std::to_string(most_faults)
                                  + " faults in " + span_text(what.lasts)
                                  + "; choose a longer `every` or a shorter `for`"};
      out.push_back({.rule = i, .at = at, .lasts = drawn(rule.lasts, chance), .draw = chance()});
      if (rule.every.most <= 0s)
        break;
    }
  }
  std::ranges::stable_sort(out, {}, &planned_fault::at);
  for (std::uint32_t number = 0; auto& one : out)
    one.number = ++number;
  return out;
}

} // namespace troupe::chaos
