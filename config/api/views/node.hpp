// What controllers read of a node.
#pragma once

#include "config/api/views/condition.hpp"
#include "config/api/views/taint.hpp"

namespace troupe::views {

struct node {
  api::metadata meta;
  bool unschedulable = false;
  std::string pod_cidr;
  std::vector<taint> taints;
  std::vector<condition> conditions;
  std::string internal_ip;       // the first
  std::string second_pod_cidr{}; // dual stack: the second of podCIDRs
  bool operator==(const node&) const = default;

  static result<node> from(const api::object& o);
};

} // namespace troupe::views
