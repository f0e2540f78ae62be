// The actor that mounts and releases the claims, CSI and NFS volumes of a node's pods, and keeps
// the Node's volumesInUse. What is asked for one pod is done in order.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kubelet/disks/use.hpp"
#include "actors/kubelet/protocol.hpp"
#include "runtime/disks/driver.hpp"

namespace troupe::kubelet::mounting {

/// May be asked again at any time. Fails as `resolve` does.
struct mount_volumes {
  using local_only = void;
  api::object_ptr of;
};
struct volumes_mounted {
  using local_only = void;
  disk_places places;
};
/// The pod's containers have ended for good.
struct release_volumes {
  using local_only = void;
  std::string uid;
};
std::string traced_object(const mount_volumes& m);

using mounter_actor = caf::typed_actor<       //
  proto::ask<mount_volumes, volumes_mounted>, //
  proto::ask<release_volumes, kernel::done>,  //
  proto::tell<housekeeping>>;

/// For the machine: a group is given to millions of files, or they are deleted.
inline constexpr duration disk_deadline = 1h;

struct settings {
  std::string node;
  client::api_actor api;
  recorder_actor recorder;
  std::shared_ptr<disks::driver> driver;
  std::shared_ptr<kernel::blocking_pool> pool;
};

mounter_actor spawn_mounter(const kernel::place& at, settings with);

} // namespace troupe::kubelet::mounting
