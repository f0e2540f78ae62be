// What a node could not carry out: of restart rules, resize policies, huge pages, the resources of
// a pod as a whole, user namespaces, image volumes.
#pragma once

#include "actors/api/rules/checks.hpp"
#include "config/api/quantity.hpp"

namespace troupe::rules {

/// For pods that are created or resized. Other updates are not judged: a pod that was stored
/// without these rules must still get rid of its finalizers.
void check_runnable(const json& spec, field_errors& out);

/// What all containers of a pod request at once; nothing when none names that resource. Those that
/// start it run one after the other, beside the ones among them that stay.
std::optional<api::quantity> needed(const json& spec, const std::string& name);

} // namespace troupe::rules
