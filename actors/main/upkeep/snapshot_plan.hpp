// When a master saves a snapshot by itself, and which of them it deletes. Pure.
#pragma once

#include "config/base/clock.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::upkeep {

struct snapshot_rules {
  /// "auto-MASTER-CLUSTER": other masters and other clusters may use the same directory.
  std::string prefix;
  duration interval{};
  std::size_t retention = 1; // at least 1
};

/// "PREFIX-20260102T030405Z.snapshot"
std::string snapshot_name(const snapshot_rules& by, instant taken);
/// Nothing unless snapshot_name makes that name.
std::optional<instant> time_in_name(const snapshot_rules& by, const std::string& name);

/// `names`: the files in the directory. Without a snapshot, the first is due an interval after the
/// master was set up, an hour at most. What is dated in the future does not count.
bool snapshot_due(const snapshot_rules& by, const std::vector<std::string>& names, instant set_up,
                  instant now);
/// The names beyond the retention, newest first.
std::vector<std::string> surplus(const snapshot_rules& by, const std::vector<std::string>& names,
                                 instant now);

} // namespace troupe::upkeep
