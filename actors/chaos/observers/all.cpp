#include "actors/chaos/observers/all.hpp"

namespace troupe::chaos {

observers all_observers([[maybe_unused]] stage& s) {
  observers all;
  return all;
}

} // namespace troupe::chaos
