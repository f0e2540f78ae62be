// What a change of a Service's routes means for the flows that the kernel remembers. Pure. Both
// functions take time by the ways and by the endpoints that changed.
#pragma once

#include "netd/model/way.hpp"

#include <set>

namespace troupe::netd {

/// A way that UDP packets took and do not take any more. The kernel remembers where a flow goes, so
/// a sender that keeps its port would go on to the endpoint that went; or to nobody, though there
/// is an endpoint by now.
struct ended_way {
  std::string address; // empty: by a node port, at any address of this node
  std::uint16_t port = 0;
  endpoint to; // without an address: nobody
  auto operator<=>(const ended_way&) const = default;
};
[[nodiscard]] std::set<ended_way> ended_ways(const std::vector<service_route>& before,
                                             const std::vector<service_route>& after);

/// The TCP endpoints that some way led to `before`, and none does `after`.
[[nodiscard]] std::set<endpoint> departed(const std::vector<service_route>& before,
                                          const std::vector<service_route>& after);

} // namespace troupe::netd
