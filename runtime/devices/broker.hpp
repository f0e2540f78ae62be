// Between a node's device plugins and its containers: takes registrations at kubelet.sock, counts
// what plugins offer, and gives no device to two pods, also across restarts of the node.
#pragma once

#include "runtime/host/machine.hpp"

#include <set>

namespace troupe::devices {

/// Both are called on the broker's threads, and must not call it.
struct node_side {
  /// By resource; the healthy ones are available.
  std::function<void(std::map<std::string, runtime::stock>)> counted;
  /// The uids of the pods that keep their devices; nothing: all do.
  std::function<std::optional<std::set<std::string>>()> users;
};

/// Thread-safe.
class broker {
public:
  virtual ~broker() = default;
  /// Reads who holds what, removes the plugins' sockets, upon which they register again, and
  /// listens. Once.
  virtual result<void> serve(node_side with) = 0;
  /// Nothing of the node's side is called or kept after it.
  virtual void stop() = 0;
  /// Gives the container so many of each resource; those that no plugin has ever offered are
  /// passed over. Blocks. May be repeated, also after a failure.
  virtual result<void> equip(const std::string& pod_uid,
                             const std::map<std::string, std::int64_t>& limits,
                             runtime::container_config& to) = 0;
};

/// `directory`: what plugins know as /var/lib/kubelet/device-plugins. `notes`: a file.
std::shared_ptr<broker> make_broker(std::string directory, std::string notes);

} // namespace troupe::devices
