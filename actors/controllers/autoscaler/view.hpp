// What the autoscaler reads: a HorizontalPodAutoscaler of autoscaling/v2, and its target's pods.
// Amounts are thousandths, as doubles: sums of whatever an adapter says cannot overflow.
#pragma once

#include "config/api/object.hpp"

namespace troupe::autoscaler {

struct reference {
  std::string api_version;
  std::string kind;
  std::string name;
};

struct metric {
  enum class aim : std::uint8_t { utilization, average, value };
  std::string type;      // Resource, ContainerResource, Pods, Object, External
  std::string member;    // of the spec and of the status: containerResource
  std::string source;    // that member's JSON
  std::string name;      // of the resource or the metric
  std::string container; // empty: all of a pod
  result<std::string> selector{std::string{}}; // of the metric's series, as text
  reference described;
  aim at = aim::value;
  double target = 0; // of utilization: per cent

  bool of_resource() const { return type.ends_with("Resource"); }
};

struct policy {
  bool percent = false; // else pods
  std::int64_t value = 0;
  duration period{};
};

/// How scaling goes in one direction.
struct direction {
  std::optional<duration> window; // of stabilization; nothing: none up, the setting's down
  std::string select = "Max";     // Max, Min, Disabled
  std::vector<policy> policies;   // at least one
  double tolerance = 0.1;         // of usage / target
};

struct view {
  api::metadata meta;
  reference target;
  std::int64_t least = 1;
  std::int64_t most = 1;
  std::vector<metric> metrics;
  bool has_behavior = false;
  direction up;
  direction down;
  std::string status; // JSON; empty: none

  static result<view> from(const api::object& o);
};

/// Amounts by resource, by container.
using amounts = std::map<std::string, std::map<std::string, double>>;

struct pod {
  std::string name;
  api::string_map labels;
  std::string phase = "Running";
  bool deleted = false;
  std::optional<instant> started;
  std::string ready; // the condition's status; empty: there is none
  instant ready_changed{};
  amounts requests;                           // of containers and sidecars
  std::map<std::string, double> own_requests; // spec.resources
};

/// One pod's value of a metric.
struct sample {
  double value = 0;
  instant since{}; // when its window began
};
using samples = std::map<std::string, sample>; // by pod

/// Of a PodList.
result<std::vector<pod>> pods_in(std::string_view list);
/// Of a PodMetricsList. A pod is left out unless every container that counts has the resource.
result<samples> usage_in(std::string_view list, const metric& m);
/// Of a MetricValueList, by described object; of an ExternalMetricValueList their sum, under "".
result<samples> values_in(std::string_view list);

} // namespace troupe::autoscaler
