// The actor that runs a process's checks and reports what they find (docs/adr/0040).
#pragma once

#include "actors/checkup/reports.hpp"
#include "actors/client/protocol.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kernel/supervision/supervisor.hpp"

namespace troupe::checkup {

struct dependencies {
  checks all;
  /// Work that may take minutes and returns findings. Each round starts it unless it is still under
  /// way, and does not wait for it.
  checks chores{};
  duration period = 10s; // from the end of a round to the next
  std::string name;      // of the process
  bool is_master = false;
  client::api_actor api;
  api::user as;
  /// Called in the actor after the first round, and then whenever the verdict changes. May be null.
  std::function<void(const verdict&)> changed{};
  duration patience = 30s; // a check that takes longer hangs
  duration chore_patience = 30min;
  std::shared_ptr<kernel::blocking_pool> threads{}; // null: real ones
};

/// Outlives the actor's restarts. Checks run one after the other; one that hangs is left behind on
/// its thread, and is not started again before it has returned.
class examiner {
public:
  examiner();
  examiner(const examiner&) = delete;
  examiner& operator=(const examiner&) = delete;
  ~examiner() { stop(); }

  /// Once.
  kernel::child child(dependencies with);
  /// From any thread.
  ledger now() const;
  /// For chores: waits so long, and returns false at once when the process stops.
  std::function<bool(duration)> pauser() const;
  /// Starts no more checks, and waits up to 5 s for those under way. Call it before destroying what
  /// they use.
  void stop();

  struct shared;

private:
  std::shared_ptr<shared> shared_;
  std::shared_ptr<kernel::blocking_pool> threads_;
};

} // namespace troupe::checkup
