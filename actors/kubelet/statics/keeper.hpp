// To a static pod this actor is what the API is to others: it tells the manager of it (always the
// whole state, as resource "staticpods"), and takes its worker's status and last word. So workers
// know no difference, and need no master. When one answers, it keeps a mirror pod there.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kubelet/protocol.hpp"

namespace troupe::kubelet::statics {

using keeper_actor = client::api_actor::extend<proto::tell<client::inform>>;

struct keeper_settings {
  std::string node;
  std::string path;     // staticPodPath; empty: it only removes mirrors
  duration check = 20s; // fileCheckFrequency
  client::api_actor api;
  client::informer_actor pod_informer;
  recorder_actor recorder;
  std::shared_ptr<kernel::blocking_pool> files;
};

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with);

} // namespace troupe::kubelet::statics
