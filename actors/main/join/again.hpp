// A join command on a machine whose node is a member already.
#pragma once

#include "actors/main/join/enter.hpp"

namespace troupe::join {

/// Fails with conflict when `o` names another CA than the node's.
result<void> check_same_cluster(const enter_options& o);

/// If the node's certificate is missing or outside its time, the token gets it a new one; its name,
/// settings and files stay. Otherwise the token is not used. Says on standard error which it was.
/// Fails as check_same_cluster() and as join_as_node() does.
result<void> join_again(enter_options o);

} // namespace troupe::join
