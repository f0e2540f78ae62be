// The keeper of a node's references: the ConfigMaps and Secrets that its pods name. It reads and
// watches each one once, however many pods use it, and tells their workers of changes.
//
// An immutable object is not watched. One whose watch is refused is polled. Hollow nodes share a
// keeper, which asks for each object as a node that uses it.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kubelet/protocol.hpp"
#include "actors/kubelet/references/content.hpp"

namespace troupe::kubelet::referenced {

/// A pod on a node.
struct pod_id {
  std::string node;
  std::string uid;
  auto operator<=>(const pod_id&) const = default;
};

enum class freshness : std::uint8_t {
  known,  // what the keeper has; it is read only if the keeper has nothing
  newest, // a read that begins after the question, and serves all who wait by then
};

/// The pod uses the object from now on: its worker gets `references_changed` when the data changes,
/// or can be read after a failure. Fails as the read does; an object that is missing is no failure.
struct use_object {
  using local_only = void;
  pod_id by;
  worker_actor worker;
  std::string ns;
  reference what;
  freshness how = freshness::known;
};
struct object_is {
  using local_only = void;
  content_ptr now;
};
/// The pod uses no other objects than these any more.
struct use_only {
  using local_only = void;
  pod_id by;
  std::set<reference> kept{};
};
/// A node's manager asks this. It is never answered: it fails when the keeper has died, and so has
/// forgotten who uses what.
struct attend {
  using local_only = void;
  std::string node;
  bool first = false; // the manager is new, and the workers of its predecessor are gone
};

using keeper_actor = caf::typed_actor< //
  proto::ask<use_object, object_is>,   //
  proto::tell<use_only>,               //
  proto::ask<attend, kernel::done>>;

struct keeper_settings {
  client::api_actor api;
  duration poll = 10s; // between reads of an object that cannot be watched
  /// Further objects are polled. Below the number of streams that client/failover.cpp remembers.
  std::size_t most_watches = 8'000;
};

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with);

} // namespace troupe::kubelet::referenced
