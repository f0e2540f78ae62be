// A running pod gets other CPU and memory. It has three sizes: what its spec wants, what the node
// has granted (the `pod` that all plans are made of), and what the runtime has in force.
#pragma once

#include "actors/kubelet/pod/plan.hpp"

namespace troupe::kubelet {

/// All that a resize can change: requests and limits of the pod, then of each container.
using sizes = std::vector<std::int64_t>;
sizes sizes_of(const pod& p);
/// `p` stays as it is unless `to` is of a pod with as many containers.
void set_sizes(pod& p, const sizes& to);

/// The node has room for `wanted`: that is the size of `p` from now on, and is due to be carried
/// out.
void grant(pod& p, const sizes& wanted, const runtime::pod_state& seen, resizing& known);

/// Stops the containers whose resizePolicy says so, changes the others, starts the stopped ones.
std::vector<step> plan_resize(const pod& p, const runtime::pod_state& seen, const resizing& known);

/// Fails where a new limit of memory is not above what is in use: that would kill processes.
result<void> check_memory(const pod& p, const resize_pod& what,
                          const std::vector<runtime::usage>& used);

} // namespace troupe::kubelet
