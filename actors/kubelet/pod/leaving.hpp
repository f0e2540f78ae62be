// What a worker needs to take its pod out of the nodes' service rules before it stops it.
#pragma once

#include "actors/controllers/endpoint_sync/protocol.hpp"
#include "config/base/board.hpp"

#include <functional>
#include <memory>

namespace troupe::kubelet {

struct leaving_settings {
  duration limit{}; // endpointSyncLimit; 0: no pod waits
  /// Of the masters that are known now. Null: no pod waits.
  std::function<std::vector<endpoint_sync::sync_actor>()> masters{};
  /// Whether a server in a container's network has a connection. Blocks. Null: none is known to.
  std::function<bool(const std::string& pod_group, const std::string& container_id)> has_clients{};
  /// The place in `masters` of the one that answered last.
  std::shared_ptr<board<std::size_t>> turn = std::make_shared<board<std::size_t>>();
};

} // namespace troupe::kubelet
