// What the disruption controller looks at.
#pragma once

#include "config/api/views/pod.hpp"
#include "config/api/views/workload.hpp"

#include <map>

namespace troupe::disruption {

/// Who is asked to keep pods, and how many: two ReplicaSets of one Deployment have one keeper.
struct keeper {
  std::string uid;
  std::int64_t scale = 0;
  std::string problem{}; // why the scale cannot be known; empty: it is
  bool operator==(const keeper&) const = default;
};

struct observed {
  instant now{};
  views::disruption_budget budget;
  std::vector<views::pod> pods; // of its namespace: those that it selects
  /// By uid of a pod's controller. Looked at only when the budget needs_scale().
  std::map<std::string, keeper> keepers{};
  // Selected pods that are not among `pods`. None is named as disrupted, and for each there is one
  // among `pods` with the same controller.
  std::int64_t other_pods = 0;
  std::int64_t other_healthy = 0;
};

} // namespace troupe::disruption
