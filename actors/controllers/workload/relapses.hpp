// A pod that its node refuses would be deleted and made anew hundreds of times a second. So the
// first that ends in a place (a node, an ordinal) is replaced at once, and each further one stays
// longer: from a second on, doubled, up to a minute.
#pragma once

#include "config/api/object.hpp"

#include <algorithm>

namespace troupe::workload {

class relapses {
public:
  /// A pod that had ended in this place is gone.
  void note(const std::string& place, const api::metadata& pod) {
    auto made = pod.created.value_or(instant{});
    if (places_.size() >= 2 * swept_) {
      std::erase_if(places_, [&](const auto& p) { return made - p.second.made > remembered; });
      swept_ = places_.size();
    }
    auto& known = places_[key_of(place, pod)];
    if (made - known.made > remembered)
      known = {};
    known = {.made = made, .pause = std::clamp<duration>(2 * known.pause, 1s, 1min)};
  }

  /// How much longer a pod that has ended stays; zero or less: it may go.
  duration pause(const std::string& place, const api::metadata& pod, instant now) const {
    auto known = places_.find(key_of(place, pod));
    auto made = pod.created.value_or(instant{});
    if (known == places_.end() || made - known->second.made > remembered)
      return {};
    return made + known->second.pause - now;
  }

private:
  static constexpr duration remembered = 5min;
  struct relapse {
    instant made{}; // of the last pod
    duration pause{};
  };
  static std::string key_of(const std::string& place, const api::metadata& pod) {
    const auto* owner = pod.controller();
    return owner == nullptr ? place : owner->uid + '/' + place;
  }

  std::map<std::string, relapse> places_;
  std::size_t swept_ = 0; // how many were left when old ones were last dropped
};

} // namespace troupe::workload
