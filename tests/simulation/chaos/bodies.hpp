// What faults do to simulated processes beyond their actors: to links, disks, clocks, runtimes and
// their lives. The agents order it, as they order a real process's body.
#pragma once

#include "actors/chaos/agent/body.hpp"
#include "tests/simulation/whole/nodes.hpp"

namespace troupe::sim {

/// A master or a node at one moment.
struct victim {
  std::string name;
  bool master = false;
  std::size_t at = 0; // among the masters, or the nodes
  std::uint64_t life = 0;
  kernel::process_ptr process{}; // null: down
};

/// Must be owned by a shared_ptr.
class bodies : public std::enable_shared_from_this<bodies> {
public:
  bodies(cluster& c, nodes& n) : c_(c), n_(n), random_(c.world.random()()) {}

  /// Masters first.
  std::vector<victim> everybody() const;
  /// Of its present life. It does nothing once this object is gone.
  std::shared_ptr<chaos::body> body_of(const victim& v);
  /// No link between the two is cut, either way.
  bool in_touch(const std::string& one, const std::string& other) const;

private:
  class body;
  struct in_force {
    chaos::fault what;
    kernel::process_ptr in; // it ends with this life; null: it outlasts it
  };

  void keep(const victim& v, const std::vector<chaos::fault>& all);
  void deal(const victim& v, const chaos::fault& f);
  void outlast(const chaos::fault& f, duration span);
  void end_process(const victim& v, duration down);
  void freeze(const victim& v, duration span);
  /// Brings all into the state that the faults in force add up to.
  void enforce();
  void enforce_on(const victim& v);
  void enforce_between(const std::string& from, const std::string& to);

  cluster& c_;
  nodes& n_;
  random_source random_;
  std::vector<in_force> faults_;
};

} // namespace troupe::sim
