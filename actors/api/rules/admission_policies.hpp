// What is demanded of admission policies, their bindings, and match conditions.
#pragma once

#include "actors/api/rules/checks.hpp"

namespace troupe::rules {

/// Both take a validating or a mutating one.
void check_admission_policy(const json& tree, const json* old, field_errors& out);
void check_policy_binding(const json& tree, const json* old, field_errors& out);
/// Of all webhooks of a configuration.
void check_match_conditions(const json& tree, const json* old, field_errors& out);

} // namespace troupe::rules
