// The drivers of the pod network: the interface, and the one that changes this machine.
#pragma once

#include "netd/podnet/plan.hpp"

#include <set>
#include <utility>

namespace troupe::netd {

/// Calls may block; one at a time, on any thread.
class pod_network {
public:
  pod_network() = default;
  pod_network(const pod_network&) = delete;
  pod_network& operator=(const pod_network&) = delete;
  virtual ~pod_network() = default;

  /// Leads to the pods of these nodes too, and repairs what others have changed; a call without
  /// changes only repairs. Does as much as it can; the failure is the first one met.
  virtual result<void> apply(const node_changes& changes) = 0;
  /// Takes everything back. Only when the pods of this node are gone.
  virtual result<void> close() = 0;
};

/// CNI syncs nothing. A result that a power cut has left without its text makes every stop of that
/// sandbox fail, and such a note of an address keeps it taken: removes both. Only while the runtime
/// is asked for no sandbox.
void remove_torn_notes(const podnet_options& options);
/// If no pod is attached, as after a reboot, frees all addresses: the runtime may have forgotten
/// their sandboxes, and would never release them. At the same time as `remove_torn_notes`.
void free_unused_addresses(const podnet_options& options);

/// The names of the nodes whose pods this one reaches through the site's routers, although it
/// could use VXLAN. Nothing: no version that knows VXLAN has run here.
std::optional<std::set<std::string>> read_routed(const podnet_options& options);
result<void> write_routed(const podnet_options& options, const std::set<std::string>& names);
std::string routed_file(const podnet_options& options);

/// Bytes, of the interface to the other nodes; 1500 if that is not found.
std::uint32_t link_mtu(const podnet_options& options, const node_network& self);

/// For steps that are all tried.
inline void keep_first(result<void>& first, result<void> next) {
  if (first && !next)
    first = std::move(next);
}

/// In this process's network namespace: kernel settings, routes, then the CNI configuration, whose
/// appearance tells the runtime that the network is ready.
class host_gateway {
public:
  explicit host_gateway(podnet_options options);

  /// A whole plan is compared with the kernel's routes, so it may be repeated to repair them; after
  /// a failure the next must be whole. With any other, the bridge and the MTU are looked at only if
  /// `links_changed`. Does as much as it can; the failure is the first one met.
  result<void> apply(const podnet_plan& plan, bool links_changed = true);
  /// A step of `apply`: restores the bridge of the pods that run.
  result<void> mend_bridge();
  /// Also the bridge goes, which the CNI plugin leaves behind. Kernel settings get back the values
  /// that they had before the first `apply` of any process, unless another bridge may need them.
  result<void> close();
  /// What `apply` had to make again since the last call: "the bridge cbr0".
  std::set<std::string> take_repairs() { return std::exchange(repairs_, {}); }

private:
  result<void> set(const std::string& setting, const std::string& value);
  result<void> set_kernel();
  result<void> keep_router_advertisements();
  result<void> set_routes(const std::vector<host::route>& wanted);
  result<void> change_routes(const podnet_plan& plan);
  std::uint32_t pod_mtu(const podnet_plan& plan) const;
  result<void> write_cni(const podnet_plan& plan);
  result<void> yield_bridge();
  std::string settings_file() const;

  podnet_options options_;
  // What was right after the last `apply`:
  std::set<std::string> settings_;
  std::map<std::string, std::string> routed_; // gateways by destination
  std::uint32_t link_mtu_ = 0;                // bytes
  std::uint32_t running_mtu_ = 0;             // the least of the pods that run; 0: there is none
  std::string cni_text_;
  std::set<std::string> repairs_;
};

} // namespace troupe::netd
