// In which order pods end when their machine shuts down. Pure.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::kubelet::relief {

/// How long pods get from each priority on; those below the lowest count with it.
using stages = std::map<std::int64_t, duration>;

/// Of the three settings shutdownGracePeriod...; none: the shutdown does not wait.
result<stages> stages_of(duration all, duration critical,
                         const std::map<std::string, duration>& by_priority);
duration total_of(const stages& all);
/// All shortened alike if they take longer than `delay`: the last ones matter most.
stages fit_into(stages all, duration delay);

/// A pod that the API does not know to have ended.
struct resident {
  std::string uid;
  std::int64_t priority = 0;
  bool runs = false; // some container of it, or its sandbox
};

/// One shutdown. A stage is over when nothing of it runs, or its time is.
class closing {
public:
  static constexpr duration report_within = 3s; // the masters may be gone already

  explicit closing(stages all) : left_(std::move(all)) {}

  struct orders {
    std::map<std::string, duration> end; // grace by uid; no pod is named twice
    bool over = false;                   // the machine may go on
  };
  /// `now`: of a steady clock.
  orders step(const std::vector<resident>& pods, instant now);

private:
  stages left_;
  std::optional<instant> began_;      // the first of those; after the last: the wait for the API
  std::map<std::string, bool> named_; // by uid: whether in this stage
};

} // namespace troupe::kubelet::relief
