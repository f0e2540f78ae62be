// What pods may ask for and not every runtime can do. Older ones skip such fields without a word,
// so the driver asks before it passes them on, and refuses what would not be kept.
#pragma once

#include "config/base/result.hpp"
#include "runtime/cri/convert.hpp"

namespace troupe::cri {

struct abilities {
  bool only_these_groups = false; // supplementalGroupsPolicy: Strict
  bool read_only_below = false;   // recursiveReadOnly
  bool own_users = false;         // hostUsers: false
  bool operator==(const abilities&) const = default;
};

std::vector<runtime::handler_features> handlers_of(const wire::StatusResponse& status);
/// With one handler; empty: the default one.
abilities abilities_of(const wire::StatusResponse& status, const std::string& handler);

bool needs_abilities(const runtime::sandbox_config& config);
bool needs_abilities(const runtime::container_config& config);

/// Fails with what the runtime cannot do.
result<void> check(const runtime::sandbox_config& config, const abilities& can);
/// The same, with what was wished for only if possible decided.
result<runtime::container_config> fit(runtime::container_config config, const abilities& can);

} // namespace troupe::cri
