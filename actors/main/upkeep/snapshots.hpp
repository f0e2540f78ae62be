// The directory of a master's timed snapshots (docs/backup.md). All of this blocks on the disk.
#pragma once

#include "config/base/finding.hpp"
#include "config/settings/master.hpp"
#include "store/mvcc/backup.hpp"

namespace troupe::upkeep {

std::string snapshot_dir(const settings::master& with);

struct snapshot_file {
  std::string path;
  store::backup_about about; // empty if its head is damaged
  std::uint64_t bytes = 0;
};
/// The regular files that begin as snapshots do, oldest first. None if there is no such directory.
result<std::vector<snapshot_file>> snapshots_in(const std::string& dir);

struct snapshot_dependencies {
  std::string cluster_id; // letters and digits that no other cluster has
  /// The store with all that was acknowledged; `unavailable` or `timeout` while nobody leads.
  std::function<result<store::backup_source>()> open;
  std::function<instant()> now;
  std::function<bool()> stopping; // then the work is given up
};
/// "snapshots": saves one when it is due, and then deletes those beyond the retention.
checkup::check snapshot_chore(const settings::master& with, snapshot_dependencies from);

} // namespace troupe::upkeep
