// Ten thousand pods of one owner are not worth ten thousand Events. Of each object and reason 25
// are recorded at once, and then one every 10 s.
#pragma once

#include "actors/controllers/action.hpp"

#include <algorithm>

namespace troupe::control {

class event_budget {
public:
  /// Whether the Event is to be recorded. `now`: of the steady clock.
  bool admits(const emit& e, instant now) {
    if (now - swept_ >= each) {
      swept_ = now;
      std::erase_if(whole_at_, [&](const auto& one) { return one.second <= now; });
    }
    auto& whole_at =
      whole_at_[e.about.uid + '/' + e.about.ns + '/' + e.about.name + '/' + e.reason];
    if (whole_at - now > (at_once - 1) * each)
      return false;
    whole_at = std::max(whole_at, now) + each;
    return true;
  }

private:
  static constexpr int at_once = 25;
  static constexpr duration each = 10s;
  std::map<std::string, instant> whole_at_; // when the budget is full again
  instant swept_{};
};

} // namespace troupe::control
