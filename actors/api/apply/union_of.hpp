// The union of many sets of paths.
#pragma once

#include "actors/api/apply/path_set.hpp"

#include <cstddef>
#include <utility>
#include <vector>

namespace troupe::apply {

/// Unites them in pairs: adding one after the other would move the growing whole each time.
inline path_set union_of(std::vector<path_set> all) {
  for (std::size_t width = 1; width < all.size(); width *= 2)
    for (std::size_t i = 0; i + width < all.size(); i += 2 * width)
      all[i].unite(std::exchange(all[i + width], {}));
  return all.empty() ? path_set{} : std::move(all.front());
}

} // namespace troupe::apply
