// Messages as the spans that tracing systems take.
#pragma once

#include "actors/main/process/trace_search.hpp"

namespace troupe::program {

/// OTLP in JSON: one ResourceSpans per process. What a request with a `traceparent` led to is in
/// its caller's trace, below the caller's span; all else is one trace. Every cause is a link.
nlohmann::json as_otlp(const trace_events& chain);
/// What Jaeger's page takes as a file: one trace.
nlohmann::json as_jaeger(const trace_events& chain);

} // namespace troupe::program
