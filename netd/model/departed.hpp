// Who is no endpoint any more, for connections that still wait for its first answer.
#pragma once

#include "netd/model/routes.hpp"

namespace troupe::netd {

/// The TCP endpoints that some way led to `before`, and none does `after`.
[[nodiscard]] std::set<endpoint> departed(const std::vector<service_route>& before,
                                          const std::vector<service_route>& after);

} // namespace troupe::netd
