// requiredDuringSchedulingRequiredDuringExecution: a pod leaves its node when what it asked for
// there holds no more. (Kubernetes has the field's name in its design and never built it.)
#pragma once

#include "actors/controllers/action.hpp"
#include "config/api/views/scheduling.hpp"

namespace troupe::affinity_eviction {

/// How long a rule must be broken: who it asks for may just be replaced.
inline constexpr duration patience = 5s;

/// The rules of a pod that hold while it runs; nothing: it has none.
std::optional<views::pod_demand> lasting_rules(const api::object& pod);

/// A pod that runs somewhere, as pod affinity sees it.
struct neighbour {
  std::string uid;
  std::string ns;
  api::string_map labels;
  std::string domain; // its node's value of the topology key
};

struct observed {
  instant now{};
  views::pod_demand rules;
  api::metadata node;                                                            // where it runs
  duration broken_for{};                                                         // 0: since now
  /// At least those that the term selects, on any node.
  std::function<std::vector<neighbour>(const views::pod_term& term)> neighbours;
  std::function<const api::string_map*(const std::string& ns)> namespace_labels; // null: gone
};

/// Whether all of its rules hold.
bool holds(const observed& o);

[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::affinity_eviction
