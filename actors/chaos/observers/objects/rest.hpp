// What is not yet as it should be, from the newest state of the objects. Pure.
#pragma once

#include "actors/chaos/observers/objects/seen.hpp"

#include <set>

namespace troupe::chaos::objects {

/// On the objects that a run's applications consist of: the number of their last change.
inline constexpr std::string_view step_label = "chaos-step";

/// By its own status: it has its size and version, and all pods are ready.
bool settled(const seen& workload);
/// "pod/web-0 on node-1 waits: CrashLoopBackOff"
std::string state_of(const seen& pod);

struct trouble {
  std::string uid;
  std::string text;   // "deployment/web has 2 of 4 pods ready"
  std::string object; // as in an event
};

/// One namespace, with its pods by owner. Good until the store changes.
class census {
public:
  census(const store& all, std::string ns);

  /// Also those that have ended or are being deleted; of a Service, those that it selects.
  std::vector<const seen*> pods_of(const seen& o) const;
  std::vector<const views::endpoint*> endpoints_of(const seen& service) const;

  /// Of a workload, a pod or a Service; empty: it is at rest.
  std::string unrest_of(const seen& o) const;
  /// Workloads that are not ready, and Services whose endpoints are not their ready pods.
  std::vector<trouble> restless() const;
  /// Objects whose owners are gone, or whose deletion is due and waits for no foreign finalizer.
  std::vector<trouble> leftovers(instant now) const;
  /// The uids of the workloads and pods with a container that keeps restarting.
  std::set<std::string> crashing(instant now) const;

private:
  std::string of_workload(const seen& o) const;
  std::string of_service(const seen& o) const;

  const store& all_;
  std::string ns_;
  std::vector<const seen*> pods_;
  std::map<std::string_view, std::vector<const seen*>> owned_; // by the uid of each above them
  std::multimap<std::string_view, const seen*> slices_;        // by their Service's name
};

/// Nodes that are not Ready, or still tainted for it.
std::vector<trouble> restless_nodes(const store& all);

} // namespace troupe::chaos::objects
