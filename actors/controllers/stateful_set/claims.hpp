// The disks of a StatefulSet: a claim for each template and ordinal, named after both. The
// controller deletes none: it gives them the owner with which the retention policy lets them go.
#pragma once

#include "actors/controllers/stateful_set/observed.hpp"

namespace troupe::stateful_set {

/// Creates the claims that an ordinal lacks. True: all are there to stay, so its pod may be made.
bool provide_claims(const observed& o, std::int64_t ordinal, workload::parent& by);

/// Gives each claim the owner that the policy asks for. Must be ordered before pods are deleted.
void retain_claims(const observed& o, const members& pods, workload::parent& by);

/// Puts an ordinal's claims into a pod's spec, in place of volumes of the same name.
void mount_claims(const view& set, std::int64_t ordinal, nlohmann::json& spec);

} // namespace troupe::stateful_set
