// One cluster of a given size goes through phases of one minute each. In each phase a few changes
// of one kind happen, seconds apart, so that no batch hides what one change costs.
#pragma once

#include "tests/simulation/growth/ledger.hpp"

namespace troupe::sim::growth {

struct shape {
  std::size_t pods = 20; // of the Deployment that changes; at least 20
  std::size_t nodes = 3; // at least 3
  std::size_t services = 20;
  bool served = true; // a Service selects those pods, so their changes reach every node
  bool legacy_endpoints = true; // one object lists all pods of a Service, up to 1,000
  bool plant = false; // see node_parts.hpp
};

struct phase {
  std::string name;
  std::size_t changes = 0; // 0: the idle minute
  bool per_node = false;   // every node has to take part
  costs spent{};
};

/// The first phase is the idle minute. Fails when the cluster does not do what it is asked.
result<std::vector<phase>> run_story(const shape& of);

} // namespace troupe::sim::growth
