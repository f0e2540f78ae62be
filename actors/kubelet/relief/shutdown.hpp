// The actor that makes the machine's shutdown wait until the node's pods have ended (closing.hpp).
#pragma once

#include "actors/kubelet/kubelet.hpp"
#include "actors/kubelet/relief/closing.hpp"

namespace troupe::kubelet::relief {

/// "shutdown", for the kubelet's tree. `thread`: one, which it keeps busy with listening.
kernel::child shutdown_child(const assembled& of, stages grace,
                             std::shared_ptr<kernel::blocking_pool> thread);

} // namespace troupe::kubelet::relief
