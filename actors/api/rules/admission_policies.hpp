// What is demanded of admission policies, their bindings, and match conditions.
#pragma once

#include "actors/api/rules/checks.hpp"

namespace troupe::rules {

/// Both take a validating or a mutating one.
void check_admission_policy(const json& tree, const json* old, field_errors& out);
void check_policy_binding(const json& tree, const json* old, field_errors& out);
/// A webhook's matchConditions; `at` is the path of the list.
void check_match_conditions(const json& list, const field_path& at, field_errors& out);

} // namespace troupe::rules
