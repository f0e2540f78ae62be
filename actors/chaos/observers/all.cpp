#include "actors/chaos/observers/all.hpp"

namespace troupe::chaos {

observers all_observers(stage& s) {
  observers all;
  add_process_observers(s, all);
  add_data_observers(s, all);
  return all;
}

} // namespace troupe::chaos
