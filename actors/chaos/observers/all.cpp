#include "actors/chaos/observers/all.hpp"

namespace troupe::chaos {

observers all_observers(stage& s) {
  observers all;
  add_process_observers(s, all);
  add_data_observers(s, all);
  add_object_observers(s, all); // before the probes, which may expect what it creates
  add_probe_observers(s, all);
  return all;
}

} // namespace troupe::chaos
