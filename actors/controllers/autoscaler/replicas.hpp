// How many replicas one metric asks for: ceil(replicas * usage / target), and with what caution.
#pragma once

#include "actors/controllers/autoscaler/view.hpp"

namespace troupe::autoscaler {

/// What all metrics of one autoscaler are held against.
struct workload {
  std::int64_t replicas = 1; // of the scale's spec; at least 1
  std::int64_t running = 1;  // of its status
  std::vector<pod> pods;
  double tolerance_up = 0.1;
  double tolerance_down = 0.1;
  instant now{};
};

struct proposal {
  std::int64_t replicas = 0;               // 0 to 2^31 - 1
  double current = 0;                      // the value or the average, as the metric aims
  std::optional<std::int64_t> utilization; // per cent of the requests
};

/// Of a metric that every pod has. Pods without a value, and those that are still starting, only
/// ever make the step smaller. Fails without any value, or without a request that utilization
/// needs. Requires a positive target.
result<proposal> propose(const metric& m, const samples& values, const workload& w);
/// Of a metric with one value for the whole workload.
result<proposal> propose(const metric& m, double value, const workload& w);

/// A failure that only ever becomes the text of a condition.
inline failure trouble(std::string message) {
  return {.reason = reason::unavailable, .message = std::move(message)};
}

} // namespace troupe::autoscaler
