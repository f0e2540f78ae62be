// A master's timed snapshots and manifests directory, connected to its actors.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/kernel/process.hpp"
#include "actors/storage/protocol.hpp"
#include "config/base/finding.hpp"
#include "config/settings/master.hpp"

namespace troupe::upkeep {

struct chore_dependencies {
  std::weak_ptr<kernel::process> process;
  client::api_actor api;
  storage::replica_actor replica;
  std::string ca_hash;                 // "sha256:..."
  std::function<bool(duration)> pause; // checkup::examiner::pauser
};
checkup::checks chores_of(const settings::master& with, const chore_dependencies& of);

} // namespace troupe::upkeep
