// What the ReplicaSet controller looks at. The same plan serves ReplicationControllers.
#pragma once

#include "config/api/views/pod.hpp"
#include "config/api/views/workload.hpp"

namespace troupe::replica_set {

enum class flavour : std::uint8_t { replica_set, replication_controller };

/// Sums over active pods that the set controls and selects.
struct sums {
  std::int64_t replicas = 0;
  std::int64_t fully_labeled = 0;
  std::int64_t ready = 0;
  std::int64_t available = 0;
  std::optional<instant> next_available{}; // by the passing of time alone
};

struct observed {
  instant now{};
  std::uint64_t seed = 0; // of the names of new pods
  flavour as = flavour::replica_set;
  views::replica_set set;
  /// Of its namespace: selected by it or controlled by it. None is null.
  std::vector<std::shared_ptr<const views::pod>> pods;
  std::optional<failure> trouble{}; // why the last creation or deletion failed
  /// Active pods by node, of all sets with its owner; empty: its own alone are counted.
  std::map<std::string, std::int64_t> on_nodes{};
  sums rest{}; // of those that are not among `pods`: the plan has nothing to do to them
};

} // namespace troupe::replica_set
