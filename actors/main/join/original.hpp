// Keeps a copy of a member's disk from running as that member (docs/machines.md).
//
//   DATA_DIR/machine-ids      hashes of the hardware's id and of /etc/machine-id, a line each
//   DATA_DIR/machine-secret   of a node: random; its hash is on the Node (holder.hpp)
#pragma once

#include "config/base/result.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"

namespace troupe::join {

/// The one that is there, or a new one, which is not written.
std::string machine_secret(const std::string& data_dir);
/// Writes it unless it is there.
result<void> keep_secret(const std::string& data_dir, const std::string& secret);

/// Fails with conflict when the data directory was last used on another machine. Otherwise it
/// notes this one there.
result<void> check_same_machine(const std::string& data_dir);

/// Before a member starts: that check, and it fails with conflict when a master says that this
/// member is running. Takes a second if none answers.
result<void> check_original(const settings::master& with);
result<void> check_original(const settings::node& with);

} // namespace troupe::join
