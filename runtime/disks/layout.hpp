// Where Kubernetes mounts volumes below the kubelet's directory, and the files that it keeps
// beside them. Backup tools and some CSI drivers rely on both.
#pragma once

#include "runtime/disks/ledger.hpp"

namespace troupe::disks {

/// For a CSI or NFS volume that the pod does not hold yet. `others`: what is held of the same
/// volume or by the same pod, perhaps at the paths of an earlier version. Pure.
csi::places places_for(const std::string& root, const holding& h, const disk& d, bool staged,
                       const std::vector<holding>& others);

/// Makes the directories of a CSI volume's places, each vol_data.json, and the link to a device.
result<void> prepare_places(const holding& h, const disk& d, const std::string& node);

/// Remove a place, those files, and the directories that are empty then. Fail with conflict while
/// something is mounted there.
result<void> clear_target(const holding& h);
result<void> clear_staging(const holding& h);

} // namespace troupe::disks
