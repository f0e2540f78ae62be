// The part of a master that runs the cluster: warm informers everywhere, and in the leader scope
// the controllers and the scheduler. The tree, as data.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/controllers/account_tokens/plan.hpp"
#include "actors/controllers/certificates/plan.hpp"
#include "actors/controllers/selection.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/supervision/scope.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/storage/protocol.hpp"
#include "config/base/board.hpp"
#include "config/schema/schema.hpp"
#include "config/settings/master.hpp"

#include <functional>
#include <map>
#include <memory>

namespace troupe::program {

/// Who leads, for those who look at it from outside of the actors (`troupe status`).
using leadership_note = board<storage::leadership>;

struct control_plane_dependencies {
  settings::master settings;
  std::vector<client::api_actor> api; // the workers of this master: at least two
  client::api_actor leases;           // its worker for the nodes' leases
  storage::replica_actor replica;
  kernel::stable_slot note; // of the leadership_note_actor that keeps `leadership` up to date
  duration note_every{};    // it looks so often without being told
  schema::catalog_ptr catalog;
  std::string ca_pem;
  std::shared_ptr<leadership_note> leadership;
  masters_board_ptr masters;
  std::function<std::vector<std::string>()> ready_masters;
  std::vector<kernel::child> scope{}; // what else lives in the leader scope
  certificates::sign sign{};          // by the cluster's authority; null: nothing is signed
  std::map<std::string, std::string> authentication{}; // see bootstrap_dependencies
  account_tokens::make_token account_token{};          // null: none are made
  control::selection controllers{};                    // those that run
  bool schedules = true;                               // there is a binder of pods
};

/// Adds its children to a master's tree, and offers what other masters say to it.
void add_control_plane(kernel::tree& to, const kernel::process_ptr& process, kernel::links& links,
                       const control_plane_dependencies& with, const kernel::stable_slot& scope);

/// Who leads may have changed.
struct look_up {
  using local_only = void;
  bool regular = false; // the actor's own, which comes again
};
using leadership_note_actor = caf::typed_actor<proto::tell<look_up>>;

} // namespace troupe::program
