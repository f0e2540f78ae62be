// A machine that founds or joins looks at itself first: what it proposes for its settings, and
// whether the result can work here. Nothing is written.
#pragma once

#include "actors/main/join/fitness.hpp"
#include "actors/main/join/machine.hpp"
#include "actors/main/join/protocol.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"

#include <functional>

namespace troupe::join {

/// With the name servers of that file.
result<host::surroundings> look_around(const std::string& resolv_conf = "/etc/resolv.conf");

/// Settings by key. The user's settings override them.
using proposal = std::map<std::string, std::string>;
template <class T> using loader = std::function<result<T>(const std::string& yaml)>;

/// The settings of a first master; says on standard error where it departs from the defaults.
/// `kept`: the ranges of a snapshot. `insists`: an address or range that cannot work is taken too.
result<settings::master> settle_founder(const loader<settings::master>& load, const proposal& kept,
                                        bool insists);

/// Its settings as far as they are known before the cluster is asked. Fails on an unusable name.
template <class T> result<T> first_settings(const loader<T>& load);
/// What it proposes, as YAML. `told`: the cluster's settings and masters; null: a master of an
/// earlier version does not tell them in advance, and takes no names with dots.
template <class T>
result<std::string> propose(const T& first, const kernel::endpoint& door, const answer* told);
/// Fails when its address, a master's address or the cluster's ranges cannot work on this machine.
template <class T>
result<void> check_fit(const T& with, const kernel::endpoint& door, const answer& told);

/// After joining: a node of this machine and of its name gives its balancer's port to the master as
/// soon as it hears of it. Waits for that, 15 s at most.
void await_api_port(const settings::master& with);

} // namespace troupe::join
