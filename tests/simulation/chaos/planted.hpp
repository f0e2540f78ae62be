// Bugs that show only under faults, and that the observers of a chaos run must find. Each is wrong
// code around a part of Troupe, put there by the simulation's wiring: the program has none of it.
#pragma once

#include "tests/simulation/whole/master.hpp"
#include "tests/simulation/whole/nodes.hpp"

#include <span>

namespace troupe::sim {

struct planted_bug {
  std::string_view name;
  std::string_view scenario;  // a built-in one that finds it
  std::string_view invariant; // which it breaks there
  master_rewiring masters{};
  node_rewiring nodes{};
};

std::span<const planted_bug> planted_bugs();

} // namespace troupe::sim
