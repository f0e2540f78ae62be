// Included by the .cpp files of views only.
#pragma once

#include "config/api/views/reader.hpp"
#include "config/api/views/workload.hpp"

namespace troupe::views {

/// A number or a percentage, as in maxUnavailable.
share read_share(reader at, share absent);

} // namespace troupe::views
