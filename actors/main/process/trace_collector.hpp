// Sends messages to an OpenTelemetry collector: OTLP in JSON, over HTTP.
#pragma once

#include "actors/main/process/trace_search.hpp"

namespace troupe::program {

/// `endpoint`: HOST:PORT (plain HTTP) or a URL; without a path, /v1/traces. Waits up to 10 s. Fails
/// with bad_request when it is neither, with unavailable when the collector does not take them.
result<void> send_to_collector(const std::string& endpoint, const trace_events& chain);

} // namespace troupe::program
