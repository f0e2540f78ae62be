// RuntimeClasses: their overhead is added to what each of their pods asks for.
#pragma once

#include "actors/api/rules/checks.hpp"

namespace troupe::rules {

/// A RuntimeClass; the old one is null for a new object.
void check_runtime_class(const json& tree, const json* old, field_errors& out);

} // namespace troupe::rules
