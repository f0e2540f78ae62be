// A machine leaves its cluster. One that was replaced, or is a copy, leaves the member alone.
#pragma once

#include "actors/main/install/own_api.hpp"

namespace troupe::install {

/// The other masters as a running master here knows them; nothing: it does not answer.
std::optional<std::vector<std::string>> other_masters(const settings::master& with);

/// Takes the master out of the members; one that is stopped is started for that. `hosts`: of more
/// masters to ask. Answers the API of those that remain, which has no hosts if this was the last.
/// Fails, and says what to do, when the others could not go on without it or cannot be reached.
result<own_api> leave_members(const settings::master& with, std::vector<std::string> hosts);

/// Deletes the Node of a stopped node, as `admin` or as the administrator of KUBECONFIG or
/// ~/.kube/config. A node may not delete itself: without those it cordons itself. Says what it did.
void leave_nodes(const settings::node& with, const std::optional<own_api>& admin);

} // namespace troupe::install
