// One round of one HorizontalPodAutoscaler. Pure.
#pragma once

#include "actors/controllers/autoscaler/behavior.hpp"
#include "actors/controllers/autoscaler/sources.hpp"
#include "config/api/selector.hpp"

namespace troupe::autoscaler {

inline const control::resource autoscalers{"autoscaling", "v2", "horizontalpodautoscalers"};

/// Of one autoscaler's metrics, this many are read. The others count as unreadable: it still adds
/// replicas, but takes none away.
inline constexpr std::size_t most_metrics = 128;

using selector_ptr = std::shared_ptr<const api::label_selector>;

struct observed {
  view hpa;
  history past;
  std::vector<std::pair<std::string, selector_ptr>> others; // of its namespace: name, whose pods
  instant now{};                                            // the time of day
  instant steady{};                                         // of `past`
  duration down_window = 5min;
};

struct outcome {
  control::actions todo; // events, and the status if it differs
  history past;
  selector_ptr pods; // null: its target names none
};

/// The outcome counts once `from` wants nothing more; the target is resized through it too.
[[nodiscard]] outcome plan(const observed& o, sources& from);

} // namespace troupe::autoscaler
