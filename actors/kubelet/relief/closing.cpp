#include "actors/kubelet/relief/closing.hpp"

#include "actors/kubelet/node/pressure.hpp"

#include <charconv>

namespace troupe::kubelet::relief {

result<stages> stages_of(duration all, duration critical,
                         const std::map<std::string, duration>& by_priority) {
  if (critical > all)
    return failure{reason::invalid,
                   "shutdownGracePeriodCriticalPods must be at most shutdownGracePeriod"};
  if (all > 0s && !by_priority.empty())
    return failure{reason::invalid,
                   "give shutdownGracePeriod or shutdownGracePeriodByPodPriority, not both"};
  if (all > 0s)
    return stages{{0, all - critical}, {critical_priority, critical}};
  stages out;
  for (const auto& [text, grace] : by_priority) {
    std::int32_t priority = 0;
    const auto* last = text.data() + text.size();
    if (auto [end, bad] = std::from_chars(text.data(), last, priority);
        bad != std::errc{} || end != last)
      return failure{reason::invalid, "shutdownGracePeriodByPodPriority: " + text
                                        + " is no priority; write it as 0=20s,1000=10s"};
    out[priority] = grace;
  }
  return out;
}

duration total_of(const stages& all) {
  duration sum{};
  for (const auto& [priority, grace] : all)
    sum += grace;
  return sum;
}

stages fit_into(stages all, duration delay) {
  if (auto total = total_of(all); total > delay)
    for (auto& [priority, grace] : all)
      grace = std::chrono::round<duration>(grace * (1.0 * delay / total));
  return all;
}

closing::orders closing::step(const std::vector<resident>& pods, instant now) {
  orders out;
  auto began = began_.value_or(now);
  for (; !left_.empty(); began = now) {
    auto rest = std::max<duration>(began + left_.begin()->second - now, 0s);
    auto next = std::next(left_.begin());
    bool runs = false;
    for (const auto& p : pods) {
      if (next != left_.end() && p.priority >= next->first)
        continue;
      auto [named, fresh] = named_.try_emplace(p.uid, true);
      if (fresh)
        out.end[p.uid] = rest;
      runs = runs || (p.runs && named->second);
    }
    if (runs && rest > 0s)
      break;
    left_.erase(left_.begin());
    for (auto& [uid, in_this_stage] : named_)
      in_this_stage = false;
  }
  began_ = began;
  out.over = left_.empty() && (pods.empty() || now - began >= report_within);
  return out;
}

} // namespace troupe::kubelet::relief
