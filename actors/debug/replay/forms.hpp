// The values that a controller gets and gives, as they stand in a recording. Those that read throw
// json::exception when a member is missing or of another type.
#pragma once

#include "actors/controllers/registrations.hpp"
#include "actors/debug/content.hpp"

namespace troupe::debug {

/// "apps/v1/deployments", "v1/pods".
json form_of(const control::resource& r);
control::resource resource_from(const json& form);

json form_of(const failure& why);
failure failure_from(const json& form);

/// Times (ns) and the seed are text: many readers of JSON round large numbers.
json form_of(const control::moment& m);
control::moment moment_from(const json& form);

json form_of(const control::registration::question& q);
json form_of(const std::vector<control::registration::question>& all);
control::registration::question question_from(const json& form);

json form_of(const control::suspects_note& note);
control::suspects_note suspects_from(const json& form);

json form_of(const collector::custom_kinds_now& kinds);
collector::custom_kinds_now custom_kinds_from(const json& form);

/// Compared, never read.
json form_of(const control::actions& plan);

} // namespace troupe::debug
