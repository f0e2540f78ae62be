#include "actors/debug/health.hpp"

#include <algorithm>
#include <unordered_map>

namespace troupe::debug {
namespace {

health judged(const kernel::vitals& before, const kernel::vitals& now, duration window) {
  using seconds = std::chrono::duration<double>;
  auto handled = static_cast<std::int64_t>(now.messages - before.messages);
  auto worked = now.worked - before.worked;
  health out;
  out.rate = static_cast<double>(handled) / seconds{window}.count();
  out.busy = std::clamp((worked + now.at_hand_for - before.at_hand_for) / seconds{window}, 0., 1.);
  if (handled > 0) { // the clock may have been set back
    out.handling = std::max(worked / handled, duration{});
    out.waiting = std::max((now.waited - before.waited) / handled, duration{});
  }
  auto mark = [&](const char* state, const std::string& why, duration span) {
    out.state = state;
    out.why = why + std::to_string(span / 1ms) + " ms";
  };
  if (now.at_hand_for >= stuck_after)
    mark("stuck", "handles " + now.at_hand + " for ", now.at_hand_for);
  else if (handled == 0 && before.waiting > 0 && now.waiting > 0)
    mark(window >= stuck_after ? "stuck" : "slow", "has finished no message for ", window);
  else if (out.handling >= slow_handling)
    mark("slow", "a message takes ", out.handling);
  else if (out.waiting >= slow_waiting)
    mark("slow", "a message waits ", out.waiting);
  return out;
}

} // namespace

std::vector<health> health_of(const std::vector<kernel::vitals>& before,
                              const std::vector<kernel::vitals>& now, duration window) {
  std::unordered_map<std::uint64_t, const kernel::vitals*> known;
  for (const auto& one : before)
    known.emplace(one.id, &one);
  const kernel::vitals unborn;
  std::vector<health> out;
  out.reserve(now.size());
  for (const auto& one : now) {
    auto was = known.find(one.id);
    out.push_back(judged(was == known.end() ? unborn : *was->second, one, window));
  }
  return out;
}

} // namespace troupe::debug
