// What a pod's stored status tells a new worker, where the runtime does not.
#pragma once

#include "actors/kubelet/pod/plan.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::kubelet {

/// How a container that was started has ended, should the runtime not know.
struct told_run {
  instant started{};
  instant finished{};
  std::int32_t exit_code = 137;
  std::string reason = "ContainerStatusUnknown";
};

struct recollection {
  std::optional<waiting> disruption;    // the node has begun to end the pod for its own sake
  std::map<std::string, told_run> runs; // by container id
  /// Ids of running containers that had passed their startup probe, and that were ready.
  std::vector<std::string> started{};
  std::vector<std::string> ready{};
};

/// `status`: a PodStatus as JSON; of anything else nothing is recollected.
[[nodiscard]] recollection recollect(std::string_view status, instant now);

/// A power cut takes the runtime's last seconds: it then holds for never started what has run.
void restore_runs(runtime::pod_state& seen, const recollection& told);

} // namespace troupe::kubelet
