// The actor that speaks for the node: registers it, renews its lease, reports its status.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kubelet/node/status.hpp"
#include "actors/kubelet/protocol.hpp"
#include "config/base/board.hpp"

#include <memory>

namespace troupe::kubelet {

struct agent_settings {
  client::api_actor api;
  engine::engine_actor engine;
  recorder_actor recorder;
  manager_actor manager;
  std::shared_ptr<kernel::blocking_pool> files;
  std::shared_ptr<runtime::host> host;
  node_settings node;
  std::shared_ptr<board<std::string>> network; // what of it fails now; null: nobody says
  std::shared_ptr<node_boards> boards;
  std::shared_ptr<const board<revision>> watched; // see `assembled::node_version`
  duration update = 10s;         // lease and a look at the node (nodeStatusUpdateFrequency)
  duration report = 5min;        // status is sent at least so often (nodeStatusReportFrequency)
  duration lease_duration = 40s; // nodeLeaseDurationSeconds
  duration hurry = 100ms;        // between looks until the node is Ready for the first time
};

struct agent_tick {
  using local_only = void;
  std::uint64_t number = 0; // an older one is void
};
struct lease_tick {
  using local_only = void;
};
using agent_actor = caf::typed_actor< //
  proto::tell<agent_tick>,            //
  proto::tell<node_changed>,          //
  proto::tell<lease_tick>>;

agent_actor spawn_agent(const kernel::place& at, agent_settings with);

} // namespace troupe::kubelet
