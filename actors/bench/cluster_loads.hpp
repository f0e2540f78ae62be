// The loads of `bench cluster`. Each prepares what it needs on the cluster that it is given, and
// measures once. The row lacks its case's name and headline.
#pragma once

#include "actors/bench/cluster.hpp"

namespace troupe::bench::loads {

/// Memory and CPU of an empty cluster.
result<row> rest(cluster& on);
/// From the kill of the leading master until the pod of a new Deployment is bound.
result<row> failover(cluster& on);

// Pods that no scheduler looks at. They stay for the loads that follow.
result<row> create_pod(cluster& on);  // 500, by one client
result<row> create_pods(cluster& on); // 10,000, by 64 clients
result<row> memory_pods(cluster& on); // at rest with both
result<row> get_pods(cluster& on);    // one of the 10,000 at a time, by 64 clients
result<row> list_pods(cluster& on);   // the 10,000 in one answer

// On 5,000 nodes, until the pods are bound. Each deletes the pods of the one before it.
result<row> bind_pod(cluster& on);         // 50, one after the other
result<row> bind_pods(cluster& on);        // 10,000, of which at most 256 wait at a time
result<row> anti_affinity(cluster& on);    // 2,000 likewise, no two on one node
result<row> deployment_small(cluster& on); // 1,000 replicas
result<row> deployment_large(cluster& on); // 10,000 replicas

} // namespace troupe::bench::loads
