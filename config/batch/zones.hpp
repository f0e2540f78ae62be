// Time zones by their names in the tz database.
#pragma once

#include "config/base/result.hpp"

#include <absl/time/time.h>
#include <string>

namespace troupe::batch {

/// From the system's database, else from share/zoneinfo of Troupe's archive. Fails with `invalid`
/// in Kubernetes' words. A zone's file is read once in a process; a missing one is looked for
/// again.
result<absl::TimeZone> load_zone(const std::string& name);

} // namespace troupe::batch
