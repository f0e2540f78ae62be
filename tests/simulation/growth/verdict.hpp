// Compares the costs of a small and a large cluster.
#pragma once

#include "tests/simulation/growth/story.hpp"

#include <iosfwd>

namespace troupe::sim::growth {

/// One count of one kind of actor in one phase, per change.
struct row {
  std::string actor;
  std::string phase;
  std::string axis;
  std::string_view count;
  double small = 0;
  double large = 0;
  bool offends = false; // it grew by more than half, and by more than its floor
};

struct sample {
  std::size_t nodes = 0;
  std::vector<phase> phases;
};

/// Without rows that are 0 at both sizes.
std::vector<row> compare(const std::string& axis, const sample& small, const sample& large);
void print(std::ostream& to, const std::vector<row>& rows);

} // namespace troupe::sim::growth
