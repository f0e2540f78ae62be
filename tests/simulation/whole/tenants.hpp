// Users of StatefulSets, DaemonSets, Jobs and CronJobs, and a fault aimed at their controllers.
// They expect no answers: what must hold is read from the history (workload_facts.hpp).
#pragma once

#include "tests/simulation/fault_clock.hpp"
#include "tests/simulation/whole/master.hpp"

namespace troupe::sim {

class tenants {
public:
  explicit tenants(cluster& c);
  void stop();

private:
  void act();
  void kill_a_controller();
  void send(api::request what);

  cluster& c_;
  fault_clock acts_;
  std::size_t turn_ = 0;
};

} // namespace troupe::sim
