#include "actors/controllers/autoscaler/behavior.hpp"

#include <algorithm>
#include <limits>

namespace troupe::autoscaler {
namespace {

constexpr duration longest_period = 30min; // that validation lets a policy have

/// Up no further than all recommendations of the one window, down no further than all of the other.
std::int64_t stabilize(const view& hpa, std::int64_t current, std::int64_t wanted, history& past,
                       instant now, duration down_window) {
  auto up = hpa.up.window.value_or(0s);
  auto down = hpa.down.window.value_or(down_window);
  auto& all = past.recommended;
  if (all.empty())
    all.push_back({now, current});
  std::erase_if(all, [&](const auto& r) { return now - r.at >= std::max(up, down); });
  auto lowest = wanted;
  auto highest = wanted;
  for (const auto& r : all) {
    if (now - r.at < up)
      lowest = std::min(lowest, r.replicas);
    if (now - r.at < down)
      highest = std::max(highest, r.replicas);
  }
  if (!all.empty() && all.back().replicas == wanted)
    all.pop_back();
  all.push_back({now, wanted});
  return hpa.has_behavior ? std::clamp(current, lowest, highest) : highest;
}

/// By how many replicas the policies let it move now; `sign` is 1 for up and -1 for down.
std::int64_t allowance(const direction& d, int sign, std::int64_t current, const history& past,
                       instant now) {
  if (d.select == "Disabled")
    return 0;
  std::vector<std::int64_t> each;
  for (const auto& p : d.policies) {
    auto before = current; // when the period began
    for (const auto& c : past.changed)
      if (now - c.at < p.period)
        before -= c.replicas;
    before = std::clamp<std::int64_t>(before, 0, std::numeric_limits<std::int32_t>::max());
    auto whole = p.percent ? (before * p.value + 99) / 100 : p.value;
    each.push_back(std::max<std::int64_t>(whole - sign * (current - before), 0));
  }
  return d.select == "Min" ? std::ranges::min(each) : std::ranges::max(each);
}

remark of_stabilizing(std::int64_t wanted, std::int64_t stable) {
  if (stable > wanted)
    return {"ScaleDownStabilized", "recent recommendations were higher than current one, applying "
                                   "the highest recent recommendation"};
  if (stable < wanted)
    return {"ScaleUpStabilized", "recent recommendations were lower than current one, applying "
                                 "the lowest recent recommendation"};
  return {"ReadyForNewScale", "recommended size matches current size"};
}

remark of_limiting(const view& hpa, std::int64_t stable, std::int64_t done) {
  const std::string it = "the desired replica count is ";
  if (done == stable)
    return {"DesiredWithinRange", "the desired count is within the acceptable range"};
  if (done < stable && done == hpa.most)
    return {"TooManyReplicas", it + "more than the maximum replica count"};
  if (done < stable)
    return {"ScaleUpLimit", it + "increasing faster than the maximum scale rate"};
  if (done == hpa.least)
    return {"TooFewReplicas", it + "less than the minimum replica count"};
  return {"ScaleDownLimit", it + "decreasing faster than the maximum scale rate"};
}

} // namespace

step moderate(const view& hpa, std::int64_t current, std::int64_t wanted, history& past,
              instant steady, duration down_window) {
  std::erase_if(past.changed, [&](const auto& c) { return steady - c.at >= longest_period; });
  auto stable = stabilize(hpa, current, wanted, past, steady, down_window);
  auto low = hpa.least;
  auto high = std::max<std::int64_t>(2 * current, 4);
  if (hpa.has_behavior) {
    low = std::max(low, current - allowance(hpa.down, -1, current, past, steady));
    high = current + allowance(hpa.up, 1, current, past, steady);
  }
  auto done = std::clamp(stable, low, std::min(high, hpa.most));
  return {done, of_stabilizing(wanted, stable), done != stable, of_limiting(hpa, stable, done)};
}

} // namespace troupe::autoscaler
