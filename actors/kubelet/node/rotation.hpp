// The actor that rotates container logs. It asks the runtime only about pods whose logs need it.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kubelet/engine/protocol.hpp"
#include "runtime/host/machine.hpp"
#include "runtime/stream/log_watch.hpp"

namespace troupe::kubelet {

struct rotation_settings {
  engine::engine_actor engine;
  std::shared_ptr<kernel::blocking_pool> files;
  std::shared_ptr<runtime::host> host;
  std::string root; // of the pods' logs
  stream::log_watch watch;
  stream::log_limits limits;
  duration period = 10s; // between the end of one look and the next
};

struct log_tick {
  using local_only = void;
};
using rotation_actor = caf::typed_actor<proto::tell<log_tick>>;

rotation_actor spawn_rotation(const kernel::place& at, rotation_settings with);

} // namespace troupe::kubelet
