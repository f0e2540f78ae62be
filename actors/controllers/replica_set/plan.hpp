// Keeps as many pods of a template as were asked for.
#pragma once

#include "actors/controllers/action.hpp"
#include "actors/controllers/replica_set/observed.hpp"

namespace troupe::replica_set {

/// At most this many pods are created or deleted by one plan. (Kubernetes: burstReplicas)
inline constexpr std::int64_t burst = 500;

/// Expects to count right: no pod that it created may be missing from `observed`. (expectations)
[[nodiscard]] control::actions plan(const observed& o);

/// In the order in which they are given up: what serves least, first. `on_nodes`: as observed.
/// `one_by_one`: a node counts one pod less for each of its pods that went before.
[[nodiscard]] std::vector<const views::pod*>
by_worth(const std::vector<const views::pod*>& pods, instant now,
         std::map<std::string, std::int64_t> on_nodes = {}, bool one_by_one = false);

/// Pods that fail right after their creation would be made for ever, thousands in a minute: before
/// the next ones there is a pause, from a second on and doubled with each round that failed.
/// `failed`: when the failed pods were made.
[[nodiscard]] duration pause_after(std::vector<instant> failed, std::int64_t replicas, instant now);

} // namespace troupe::replica_set
