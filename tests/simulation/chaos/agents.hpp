// The program's own agents in the simulated processes, and what a master's gateway does with them.
#pragma once

#include "actors/chaos/agent/agent.hpp"
#include "actors/chaos/agent/order.hpp"
#include "actors/chaos/model/world.hpp"
#include "tests/simulation/chaos/bodies.hpp"

namespace troupe::sim {

/// Each call goes `through` a master that is up, and reaches whom that one reaches. Otherwise they
/// are as chaos::world's.
class agents {
public:
  agents(cluster& c, nodes& n) : c_(c), n_(n), bodies_(std::make_shared<bodies>(c, n)) {}

  void survey(std::size_t through, bool with_actors, chaos::then<chaos::picture> done);
  void strike(std::size_t through, const chaos::fault& what, const chaos::then<void>& done);
  void heal(std::size_t through, chaos::then<void> done);

private:
  using reports = std::vector<std::pair<victim, result<chaos::agent_report>>>;

  chaos::agent_actor agent_in(const victim& v);
  void order(std::size_t through, const victim& v, const chaos::order& what,
             chaos::then<chaos::agent_report> done);
  void order_all(std::size_t through, const chaos::order& what, std::function<void(reports)> done);

  cluster& c_;
  nodes& n_;
  std::shared_ptr<bodies> bodies_;
  std::map<std::pair<std::string, std::uint64_t>, chaos::agent_actor> known_; // by name and life
  std::uint64_t last_order_ = 0;
};

} // namespace troupe::sim
