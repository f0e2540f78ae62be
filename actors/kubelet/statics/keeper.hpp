// To a static pod this actor is what the API is to others: it tells the manager of it (always the
// whole state, as resource "staticpods"), and takes its worker's status and last word. So workers
// know no difference, and need no master. When one answers, it keeps a mirror pod there.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kubelet/protocol.hpp"

namespace troupe::kubelet::statics {

using keeper_actor = client::api_actor::extend<proto::tell<client::inform>>;

struct url_source {
  /// Asks staticPodURL; blocks a thread of `files`. Null: there is none.
  std::function<result<std::string>()> fetch{};
  duration every = 20s;
  /// A file for its last good answer: those pods run also when the node starts without the server.
  std::string copy{};
};

struct keeper_settings {
  std::string node;
  std::string path;     // staticPodPath; empty: none
  duration check = 20s; // fileCheckFrequency
  client::api_actor api;
  client::informer_actor pod_informer;
  recorder_actor recorder;
  std::shared_ptr<kernel::blocking_pool> files;
  url_source url{};
};

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with);

} // namespace troupe::kubelet::statics
