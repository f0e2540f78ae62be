// The node half of a CSI driver, over its socket. Every call blocks, for at most two minutes, may
// be repeated, and fails with the driver's own words. What the specification forbids to repeat
// fails with invalid, and the driver is not asked again (refusals.hpp).
#pragma once

#include "config/base/result.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace troupe::csi {

using words = std::map<std::string, std::string, std::less<>>;

class refusals;

/// A driver as it introduced itself.
struct plugin {
  std::string name;
  std::string socket;
  std::string node_id;
  std::int64_t most_volumes = 0; // on this node; 0: any number
  words topology;
  bool stages = false;
  bool expands = false;
  bool counts_writers = false; // tells ReadWriteOncePod from ReadWriteOnce
  bool sets_group = false;     // sees to fsGroup itself
  std::shared_ptr<refusals> refused{}; // since it registered; never null after greet()
  bool operator==(const plugin&) const = default;
};

/// What a driver is told of a volume.
struct volume {
  std::string handle;
  std::string mode; // an access mode as Kubernetes calls it
  std::string fs_type;
  std::vector<std::string> mount_options;
  bool block = false;
  bool read_only = false;
  std::int64_t group = -1; // the pod's fsGroup; -1: none
  words attributes;
  words of_pod;     // further attributes, when it is published
  words attachment; // what the attacher left for the node
  words stage_secrets;
  words publish_secrets;
  words expand_secrets;
};

struct places {
  std::string staging; // once on a node; empty: it is not staged
  std::string target;  // once for each pod
};

/// Asks a socket of the registry who is behind it, and tells it whether it is taken. Fails with
/// method_not_allowed for a plugin that is no CSI driver of version 1.
result<plugin> greet(const std::string& socket);

result<void> stage(const plugin& by, const volume& v, const places& at);
result<void> publish(const plugin& by, const volume& v, const places& at);
result<void> expand(const plugin& by, const volume& v, const places& at, std::int64_t bytes);
result<void> unpublish(const plugin& by, const std::string& handle, const places& at);
result<void> unstage(const plugin& by, const std::string& handle, const places& at);
/// The volume has left that target (empty: this node): what was refused there may be asked again.
void forget_refusals(const plugin& by, const std::string& handle, const std::string& target);

} // namespace troupe::csi
