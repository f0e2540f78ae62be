// Keeps a process's own certificates: lets its upkeep look at them regularly, carries a node's
// request to a master, and takes what is new into use without a restart.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/main/certificates/upkeep.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/master/renewal/renewer.hpp"
#include "config/base/board.hpp"

#include <memory>
#include <string>
#include <vector>

namespace troupe::renewal {

/// Those in use, for those who look: status, metrics.
using certificates_board = board<certificates>;
using certificates_ptr = std::shared_ptr<certificates_board>;

struct look_at_certificates { // the actor's own
  using local_only = void;
};
using keeper_actor = caf::typed_actor<proto::tell<look_at_certificates>>;

struct keeper_dependencies {
  certificates_ptr kept;
  upkeep_ptr files;
  std::shared_ptr<kernel::blocking_pool> thread;   // one, on which `files` works
  std::function<std::vector<master_at>()> masters; // as in `surroundings`
  std::function<bool()> linked;
  std::function<std::vector<renewer_actor>()> signers{}; // of a node
  /// Called with what is on disk and on the board from now on.
  std::function<void(const std::string& name, const pki::credential& now)> use;
  std::function<instant()> clock = [] { return std::chrono::system_clock::now(); };
};
keeper_actor spawn_keeper(const kernel::place& at, keeper_dependencies with);

std::vector<master_at> apis_of(const program::masters_known& known, const std::string& but = {});

/// Prometheus' text: when each ends, in seconds since 1970.
std::string metrics_of(const certificates& all);

} // namespace troupe::renewal
