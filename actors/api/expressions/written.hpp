// What happens when a policy or a binding itself is written.
#pragma once

#include "actors/api/pipeline/admission.hpp"

namespace troupe::expressions {

/// Fails with forbidden unless the writer may read the parameters, which a policy could show.
/// Gives a validating policy its status: what is wrong with its expressions by the types of the
/// kinds that it names. `sort` is "validating" or "mutating"; other requests pass.
result<void> admit_written(pipeline::admission& a, std::string_view sort);

} // namespace troupe::expressions
