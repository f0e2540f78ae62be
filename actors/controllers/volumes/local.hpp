// The provisioner of volumes that are directories of a node, and the class that every cluster has.
#pragma once

#include "actors/controllers/volumes/kinds.hpp"

namespace troupe::persistent {

/// The volume for a claim, on the node that was chosen for it; its name follows from the claim's
/// uid. Fails with invalid where claim or class ask for what a directory cannot be.
result<control::create> directory_volume(const views::claim& c, const views::storage_class& of);

/// Makes the class `troupe-local` where it is missing: as the default, unless there is one.
[[nodiscard]] control::actions plan_local_class(const std::vector<views::storage_class>& all);

/// The class that manifests for k3s name. It is made only when a claim has waited for it, so that
/// a user's own class of that name, which could not replace it, comes first.
inline constexpr const char* k3s_class = "local-path";
inline constexpr duration k3s_class_after = 10s;

/// Whether a claim waits for that class, and nobody else makes volumes of it.
bool wants_k3s_class(const std::vector<views::claim>& all_claims,
                     const std::vector<views::volume>& all_volumes);
/// `wanted_for`: how long that has been so, with the class missing.
[[nodiscard]] control::actions plan_k3s_class(duration wanted_for);

/// The newest of those that are marked as the default; empty: none is.
std::string default_class_of(const std::vector<views::storage_class>& all);

} // namespace troupe::persistent
