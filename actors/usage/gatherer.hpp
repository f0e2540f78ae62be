// Serves metrics.k8s.io on a master. It asks the nodes that a request concerns, and keeps their
// reports for moments only: while nobody asks it costs nothing, and any master can answer.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/usage/protocol.hpp"

namespace troupe::usage {

/// An authorized request of the group. `then` is called once, unless the actor dies before.
struct figures_wanted {
  using local_only = void;
  api::request what;
  std::function<void(api::response)> then;
};
using gatherer_actor = caf::typed_actor<proto::tell<figures_wanted>>;

struct gatherer_dependencies {
  client::api_actor api;
  api::user user; // who lists Nodes and Pods
  std::function<reporter_actor(const std::string& node)> reporter;
  duration keep = 5s; // a report, or the lack of one
};

gatherer_actor spawn_gatherer(const kernel::place& at, gatherer_dependencies with);

} // namespace troupe::usage
