// The gate of dry runs. Verbs do not know of it: they prepare the real write, and prepare() passes
// whatever they return through here (docs/adr/0032).
#pragma once

#include "actors/api/pipeline/pipeline.hpp"

namespace troupe::pipeline {

/// What a dry run does in the place of `real`. Never a `write`: its transaction is dropped, and the
/// client gets the answer that it would have had. The parts of `several` become dry runs.
step as_dry_run(step real);

} // namespace troupe::pipeline
