// The networks that a machine is in, and where a cluster's address ranges collide with them.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::host {

struct surroundings {
  struct address {
    std::string is; // IPv4 or IPv6
    std::string interface;
  };
  struct way {
    std::string to; // "10.1.0.0/16"
    std::string interface;
    bool by_gateway = false;
  };
  std::vector<address> addresses; // of interfaces that are up, in the kernel's order
  std::vector<way> routes;        // of all tables; one host for each gateway
  std::vector<std::string> name_servers;
  std::vector<way> of_other_pods{}; // routes on the interfaces of other CNI plugins
};

/// All but the name servers. `addresses` and `routes` lack what belongs to a pod network.
result<surroundings> survey_surroundings();

struct collision {
  std::string with; // "the address 10.100.7.11 of eth0"
  /// Only a wider route through a gateway, such as 10.0.0.0/8: that part of it may be unused.
  bool possible = false;
  bool operator==(const collision&) const = default;
};
/// What the machine could not reach if `range` ("10.96.0.0/12") were the cluster's; certain ones
/// first. Routes wider than /8 are default routes. Pure.
std::vector<collision> collisions(const std::string& range, const surroundings& of);

} // namespace troupe::host
