// The interfaces that are attached to a bridge of this process's network namespace.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::host {

/// Their names; none if there is no such bridge. Fails with the kernel's reason.
result<std::vector<std::string>> ports_of_bridge(const std::string& bridge);

} // namespace troupe::host
