// The provisioner of volumes that are directories of a node, and the class that every cluster has.
#pragma once

#include "actors/controllers/volumes/kinds.hpp"

namespace troupe::persistent {

/// The volume for a claim, on the node that was chosen for it; its name follows from the claim's
/// uid. Fails with invalid where claim or class ask for what a directory cannot be.
result<control::create> directory_volume(const views::claim& c, const views::storage_class& of);

/// Makes the class `troupe-local` where it is missing: as the default, unless there is one.
[[nodiscard]] control::actions plan_local_class(const std::vector<views::storage_class>& all);

/// The newest of those that are marked as the default; empty: none is.
std::string default_class_of(const std::vector<views::storage_class>& all);

} // namespace troupe::persistent
