// Which namespace gets the next round. Those that are begun go first, so that thousands of
// namespaces do not lose all their pods at the same moment.
#pragma once

#include "config/base/clock.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace troupe::name_space {

class agenda {
public:
  static constexpr std::size_t rounds_at_once = 8;
  /// No namespace is begun while others wait for so many pods to end...
  static constexpr std::int64_t most_ending_pods = 1000;
  /// ...unless they have waited this long: a pod may take minutes, or for ever.
  static constexpr duration pods_count_for = 5s;

  /// Does nothing if it waits or is in a round.
  void add(const std::string& name, bool begun) {
    if (listed_.insert(name).second)
      (begun ? begun_ : fresh_).push_back(name);
  }

  /// It is in a round until `done`.
  std::optional<std::string> next(instant now) {
    if (under_way_ >= rounds_at_once)
      return std::nullopt;
    const bool begins = !fresh_.empty() && (begun_.empty() || since_fresh_ + 1 >= rounds_at_once)
                        && ending_pods(now) < most_ending_pods;
    auto& from = begins ? fresh_ : begun_;
    if (from.empty())
      return std::nullopt;
    since_fresh_ = begins ? 0 : since_fresh_ + 1;
    ++under_way_;
    auto out = std::move(from.front());
    from.pop_front();
    return out;
  }

  /// `pods`: how many the round has found. `first`: it was the first of its namespace.
  void done(const std::string& name, std::int64_t pods, bool first, instant now) {
    --under_way_;
    listed_.erase(name);
    if (first && pods > 0)
      ending_[name] = {pods, now + pods_count_for};
    else if (auto at = ending_.find(name); at != ending_.end())
      at->second.pods = pods;
  }

private:
  struct ending {
    std::int64_t pods = 0;
    instant until{};
  };

  std::int64_t ending_pods(instant now) {
    std::erase_if(ending_,
                  [&](const auto& e) { return e.second.pods == 0 || e.second.until <= now; });
    std::int64_t sum = 0;
    for (const auto& [name, e] : ending_)
      sum += e.pods;
    return sum;
  }

  std::deque<std::string> fresh_;
  std::deque<std::string> begun_;
  std::set<std::string> listed_; // in either, or in a round
  std::map<std::string, ending> ending_;
  std::size_t under_way_ = 0;
  std::size_t since_fresh_ = 0; // rounds
};

} // namespace troupe::name_space
