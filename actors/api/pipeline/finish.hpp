// The ends of writes that have no tree to show; finish() of context.hpp is the usual one.
#pragma once

#include "actors/api/pipeline/context.hpp"

namespace troupe::pipeline {

/// As finish(), but the client is shown `body`: canonical, in the version that its answer takes.
/// The tree and the owners of `w` are not read.
step finish_showing(context& c, object_write w, shared_bytes body);

/// A write that is answered with a Status of 201, and prepared again when a predicate fails.
step finish_created(const context& c, store::transaction tx);

} // namespace troupe::pipeline
