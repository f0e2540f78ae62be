// What belongs to a Deployment, a ReplicaSet or a ReplicationController.
#pragma once

#include "actors/why/pods.hpp"

namespace troupe::why {

/// It has just the pods that it wants, of the newest revision, and they are available.
bool is_complete(const json& workload);
/// The ReplicaSets of a Deployment, the newest revision first.
std::vector<const json*> sets_of(const facts& f, const json& deployment);
/// Its pods, those of the newest revision first.
std::vector<const json*> pods_of(const facts& f, const json& workload);
/// The event that says why its latest creation was refused; null: it was not.
const json* refused_creation(const facts& f, const json& workload);

} // namespace troupe::why
