// Routes to something that the node itself serves at a Service's address, until a Service takes
// the place: the first way of each route holds while none has endpoints at its address and port.
#pragma once

#include "netd/model/routes.hpp"

namespace troupe::netd {

class stand_in {
public:
  /// Among route_changes::services; no Service has it.
  static constexpr const char* key = "~node/stand-in";

  /// Each route has at least one way.
  explicit stand_in(std::vector<service_route> routes) : routes_(std::move(routes)) {}

  /// Is shown every change of the Services' routes, and adds its own when they change.
  route_changes beside(route_changes services);

private:
  std::vector<service_route> routes_;
  std::map<std::size_t, std::set<std::string>> taken_by_; // of each route: the Services
  std::vector<service_route> shown_;
};

} // namespace troupe::netd
