// What resource quotas count, as values. (Kubernetes' quota evaluators)
#pragma once

#include "actors/api/admission/amounts.hpp"
#include "config/base/clock.hpp"
#include "store/base/view.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::admission {

/// A kind as quotas know it.
struct counted_kind {
  std::string_view group; // "" for core
  std::string_view plural;
};

/// `count/deployments.apps`.
std::string count_name(const counted_kind& of);
/// Whether an object of the kind may use of the resource that a quota names.
bool counts(const counted_kind& of, std::string_view name);

/// The kind whose objects a resource is a count of; nothing: it is another measure.
std::optional<counted_kind> counted_by(std::string_view name);

/// The last moment at which a pod that is being deleted uses what it asked for; else
/// instant::max().
instant charged_until(const nlohmann::json& pod);
/// What an object uses: of a pod that has ended its count only.
amounts usage_of(const counted_kind& of, const nlohmann::json& object, instant now);

/// Whether the quota's scopes, all of them, hold for the object. Only pods have scopes.
bool in_scope(const nlohmann::json& quota, const counted_kind& of, const nlohmann::json& object);

/// What a pod must say when the quota limits `names` and it does not: `must specify ...`; "" when
/// it says all.
std::string missing_amounts(const nlohmann::json& pod, const std::vector<std::string>& names);

/// How much of each resource in spec.hard is used in the namespace, in this view.
amounts used_in(const store::view& view, std::string_view ns, const nlohmann::json& quota,
                instant now);

} // namespace troupe::admission
