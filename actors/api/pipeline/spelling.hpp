// To Kubernetes `readOnly: false` and no `readOnly` are the same object, and clients with typed
// structures read the one and write back the other. That must change nothing: no rollout, and no
// "field is immutable".
#pragma once

#include "config/schema/schema.hpp"

#include <nlohmann/json_fwd.hpp>

namespace troupe::pipeline {

/// Where `tree` and `old` both say nothing, one by a zero value and the other by leaving the member
/// out, `tree` is made to say it as `old` does. Not in metadata and status, and only of built-in
/// kinds in stable versions: of those it is known which zeros mean something.
void keep_spelling(const schema::resource& of, nlohmann::json& tree, const nlohmann::json& old);

} // namespace troupe::pipeline
