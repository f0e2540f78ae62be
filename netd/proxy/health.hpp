// Answers load balancers that ask, at a Service's healthCheckNodePort, whether this node has
// endpoints of it: 200 or 503.
#pragma once

#include "netd/model/routes.hpp"

#include <memory>

namespace troupe::netd {

class health_server {
public:
  /// A Service ("namespace/name") has endpoints, and so an answer, in each of its families.
  using subject = std::pair<std::string, ip_family>;

  health_server();
  health_server(const health_server&) = delete;
  health_server& operator=(const health_server&) = delete;
  ~health_server();

  /// From now on this is its port; port 0: it has none.
  result<void> set(const subject& of, health_port now);

private:
  struct state;
  std::unique_ptr<state> state_;
};

} // namespace troupe::netd
