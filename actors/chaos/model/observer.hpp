// A part of a run that makes load, or checks invariants, or both. It sees only the API.
#pragma once

#include "actors/chaos/model/journal.hpp"
#include "actors/chaos/model/scenario.hpp"
#include "actors/chaos/model/world.hpp"

namespace troupe::chaos {

/// What the parts of one run share. It outlives them.
struct stage {
  chaos::world& world;
  chaos::journal& journal;
  const chaos::scenario& scenario;
  std::uint64_t seed = 0;
  std::string ns; // made before the observers prepare, and deleted with all in it at the end
  /// Ends the faults early; the cluster still heals and is judged.
  std::function<void()> stop;

  /// Where the application is that the scenario's expectations name.
  const std::string& application_ns() const {
    return scenario.expect.ns.empty() ? ns : scenario.expect.ns;
  }
};

/// The run calls prepare, asks unrest until all are at rest, calls begin, does the faults, heals,
/// calls calm, asks unrest again, calls judge, and last finish. A break is noted when it is seen.
class observer {
public:
  observer() = default;
  observer(const observer&) = delete;
  observer& operator=(const observer&) = delete;
  virtual ~observer() = default;

  /// Makes its objects and begins to watch. A failure ends the run as undecided.
  virtual void prepare(then<void> done) { done({}); }
  /// What is not yet as it should be, as "deployment/web has 2 of 4 pods ready"; empty: nothing.
  virtual std::string unrest() const { return {}; }
  /// The load begins.
  virtual void begin() {}
  /// About twice a second from begin on, and once just before judge. With actors.
  virtual void see(const picture&) {}
  /// The faults are over: no new load. Requests under way are unrest.
  virtual void calm() {}
  /// Gives each of its invariants a finding, within a minute also when the cluster is dead.
  virtual void judge(std::function<void()> done) { done(); }
  /// The outcome has its verdict. Also called when prepare was not, or failed.
  virtual void finish(std::function<void()> done) { done(); }
};

using observers = std::vector<std::unique_ptr<observer>>;

} // namespace troupe::chaos
