// What a node does for storage apart from any pod: it measures its directories, deletes those of
// deleted volumes, and tells the API which CSI drivers it has.
#pragma once

#include "actors/kubelet/disks/mounter.hpp"

namespace troupe::kubelet::mounting {

using upkeep_actor = caf::typed_actor<proto::tell<client::informed>, proto::tell<housekeeping>>;

/// `volumes`: of the PersistentVolumes that are directories of this node.
upkeep_actor spawn_upkeep(const kernel::place& at, settings with, client::informer_actor volumes);

} // namespace troupe::kubelet::mounting
