// Spans of time as users write and read them.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <string>
#include <string_view>

namespace troupe::chaos {

/// "250ms", "1.5s", "1m30s", "-2h", "400d", "0". Fails with bad_request; 100 years at most.
result<duration> read_span(std::string_view text);
/// To the millisecond, in a form that read_span takes: "1.5s", "1m30s".
std::string span_text(duration span);

} // namespace troupe::chaos
