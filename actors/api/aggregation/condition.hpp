// What an APIService's object says, and what is said in its status. Pure.
#pragma once

#include "actors/api/aggregation/directory.hpp"

namespace troupe::aggregation {

/// Whether requests go to its Service. A version of a built-in group is never given away.
bool is_remote(const nlohmann::json& spec);

/// The condition Available.
struct availability {
  bool holds = false;
  std::string reason; // Kubernetes' words; empty: not known yet
  std::string message;
};
/// When outbound::locate() failed so.
availability without_route(const failure& why);

/// The merge patch of the status that makes the APIService say `now`; nothing when it does.
std::optional<api::request> status_write(const store::record& service, const availability& now,
                                         instant at);

} // namespace troupe::aggregation
