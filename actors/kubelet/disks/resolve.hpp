// From a pod's volumes to what the machine has to mount: by way of claim, volume, driver,
// attachment, Secrets and tokens. Pure: it says what it has to know next, and is asked again.
#pragma once

#include "actors/kubelet/disks/use.hpp"
#include "config/api/request.hpp"
#include "runtime/disks/driver.hpp"

namespace troupe::kubelet::mounting {

/// What has been learnt for one pod.
struct learnt {
  std::map<std::string, result<shared_bytes>> answers; // by to_ask::key
  std::set<std::string> announced;
};

struct to_ask {
  std::string key;
  api::request request;
};
/// The Node's volumesInUse must list it before its attachment is trusted: from then on it stays.
struct to_announce {
  std::string name;
};

struct resolved_disk {
  disks::disk disk;
  std::string path_type = "Directory";
  std::optional<api::object> growing; // its claim, if that waits for the node to expand it
  std::string size;                   // to this, as it is written
};
using resolved_disks = std::vector<resolved_disk>;

/// A failure's message is that of the event FailedMount; too_many_requests: it is only too early.
using resolution = std::variant<to_ask, to_announce, resolved_disks, failure>;
[[nodiscard]] resolution resolve(const api::object& pod, const learnt& known);

/// Why a volume was not mounted, in Kubernetes' words.
failure setup_failure(const resolved_disk& of, const failure& why);

} // namespace troupe::kubelet::mounting
