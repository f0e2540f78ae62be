// Setting otlpEndpoint: a master sends the way of each of its slow or sampled requests, from the
// arrival over all processes to the answer, to a collector.
#pragma once

#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/main/process/trace_of_all.hpp"

namespace troupe::program {

/// What the collector does not take is not sent again; the log says so once.
kernel::child trace_export(std::string endpoint, std::shared_ptr<traces::archive> own,
                           trace_of_all_dependencies all);

} // namespace troupe::program
