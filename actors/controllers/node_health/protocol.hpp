// How masters tell each other which nodes they have lost sight of, and ask those that return.
#pragma once

#include "actors/kernel/links/links.hpp"
#include "actors/kernel/protocol.hpp"

#include <string>
#include <vector>

namespace troupe::node_health {

/// All nodes that one master has lost sight of, told whenever that changes and now and then.
struct lost_sight {
  std::string master;
  std::vector<std::string> nodes;
};
template <class F> auto inspect(F& f, lost_sight& m) {
  return f(caf::meta::type_name("lease.lost_sight"), m.master, m.nodes);
}
/// Something may have changed: the term, the masters, a link.
struct look_round {
  using local_only = void;
  bool regular = false; // the watcher's own, which comes again
};

using watcher_actor = caf::typed_actor< //
  proto::tell<kernel::link_up>,         // of this process's links
  proto::tell<kernel::link_down>,       //
  proto::tell<lost_sight>,              // another master's vote
  proto::tell<look_round>>;

/// Masters may send `lost_sight` here.
inline constexpr const char* watcher_portal = "lease-watcher";

/// To a node that was lost and has a link again. Answered once the API no longer shows pods as
/// ready that died meanwhile; at the latest `reports_within` after the node has listed its pods.
struct await_report {};
struct pods_reported {};
template <class F> auto inspect(F& f, await_report&) {
  return f(caf::meta::type_name("node.await_report"));
}
template <class F> auto inspect(F& f, pods_reported&) {
  return f(caf::meta::type_name("node.pods_reported"));
}
inline constexpr duration reports_within = 10s;

using report_actor = caf::typed_actor<proto::ask<await_report, pods_reported>>;
/// Only a node that started without running pods has it. The others' links answer not_found.
inline constexpr const char* report_portal = "dead-pods";

} // namespace troupe::node_health
