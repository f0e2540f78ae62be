// From what the metrics ask for to what is done: stabilization, rates, minReplicas and maxReplicas.
#pragma once

#include "actors/controllers/autoscaler/view.hpp"

namespace troupe::autoscaler {

/// What is remembered of one autoscaler, by the steady clock. A new leader begins without.
struct history {
  struct entry {
    instant at;
    std::int64_t replicas;
  };
  std::vector<entry> recommended; // a run of equal ones is its last
  std::vector<entry> changed;     // by how many; negative: fewer
};

/// Of a condition.
struct remark {
  std::string why; // its reason
  std::string message;
};

struct step {
  std::int64_t replicas = 0;
  remark stabilized; // for AbleToScale
  bool is_limited = false;
  remark limited; // for ScalingLimited
};

/// Notes `wanted` in `past`; an empty past counts as having recommended `current` just now, so that
/// a new leader waits out the windows. `down_window`: where the spec names none.
/// Requires hpa.least <= current <= hpa.most; so is the result.
step moderate(const view& hpa, std::int64_t current, std::int64_t wanted, history& past,
              instant steady, duration down_window);

} // namespace troupe::autoscaler
