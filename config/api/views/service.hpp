// What is read of a Service by more than one folder; netd/model reads more.
#pragma once

#include "config/api/object.hpp"
#include "config/base/ip_range.hpp"

namespace troupe::views {

struct service_port {
  std::string name;
  std::string protocol = "TCP";
  std::int64_t port = 0;
  std::int64_t target = 0; // targetPort as a number; 0: by name
  std::string target_name; // targetPort as the name of a container port
  std::string app_protocol;
  std::int64_t node_port = 0; // nodePort; 0: none
  bool operator==(const service_port&) const = default;
};

struct service {
  api::metadata meta;
  std::string type = "ClusterIP";
  std::string cluster_ip; // "None": headless
  api::string_map selector;
  std::vector<service_port> ports;
  bool publish_not_ready = false;
  std::string distribution; // trafficDistribution
  std::vector<ip_family> families{ip_family::v4}; // one or two, the primary first
  bool operator==(const service&) const = default;

  static result<service> from(const api::object& o);
  bool headless() const { return cluster_ip == "None"; }
};

} // namespace troupe::views
