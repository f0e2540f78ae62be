// Deletes many Events in one transaction, for the controller that bounds their number. Only the
// leader scope can ask for it: a deletecollection of events with a fence and without a namespace.
// Its body is a JSON array of [namespace, name, resourceVersion as a number].
#pragma once

#include "actors/api/pipeline/pipeline.hpp"

namespace troupe::pipeline {

bool is_event_sweep(const api::request& r, const environment& env);

/// An Event that is gone, or has another version, is passed over. Finalizers and admission are not
/// looked at. Fails with unavailable when the view is older than a version that is named.
result<step> sweep_events(const api::request& r, const store::view& view, const environment& env);

} // namespace troupe::pipeline
