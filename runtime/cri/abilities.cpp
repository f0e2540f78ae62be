#include "runtime/cri/abilities.hpp"

#include <algorithm>

namespace troupe::cri {

namespace {

using recursion = runtime::mount::recursion;

failure unable(std::string message) {
  return {.reason = reason::method_not_allowed, .message = std::move(message)};
}

} // namespace

std::vector<runtime::handler_features> handlers_of(const wire::StatusResponse& status) {
  std::vector<runtime::handler_features> out;
  for (const auto& one : status.runtime_handlers())
    out.push_back(
      {one.name(), one.features().recursive_read_only_mounts(), one.features().user_namespaces()});
  std::ranges::sort(out, {}, &runtime::handler_features::name); // they come in any order
  return out;
}

abilities abilities_of(const wire::StatusResponse& status, const std::string& handler) {
  abilities out{.only_these_groups = status.features().supplemental_groups_policy()};
  for (const auto& one : handlers_of(status))
    if (one.name == handler) {
      out.read_only_below = one.read_only_below;
      out.own_users = one.own_users;
    }
  return out;
}

bool needs_abilities(const runtime::sandbox_config& config) {
  return config.only_these_groups || config.own_users;
}

bool needs_abilities(const runtime::container_config& config) {
  return std::any_of(config.mounts.begin(), config.mounts.end(),
                     [](const auto& m) { return m.read_only_below != recursion::no; });
}

result<void> check(const runtime::sandbox_config& config, const abilities& can) {
  if (config.own_users && !can.own_users)
    return unable("this node cannot give a pod a user namespace of its own (hostUsers: false): "
                  "that takes containerd 2.0 with runc 1.2 or crun 1.9, and Linux 6.3");
  if (config.only_these_groups && !can.only_these_groups)
    return unable("SupplementalGroupsPolicy=Strict is not supported in this node");
  return {};
}

result<runtime::container_config> fit(runtime::container_config config, const abilities& can) {
  for (auto& m : config.mounts) {
    if (m.read_only_below == recursion::yes && !can.read_only_below)
      return unable("the container runtime cannot mount " + m.container_path
                    + " recursively read-only (recursiveReadOnly: Enabled)");
    if (m.read_only_below == recursion::if_possible)
      m.read_only_below = can.read_only_below ? recursion::yes : recursion::no;
  }
  return config;
}

} // namespace troupe::cri
