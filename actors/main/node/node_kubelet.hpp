// A node's kubelet with all that a real machine adds: static pods, devices, a disk that fills, its
// shutdown; and the threads that these need.
#pragma once

#include "actors/main/node/node_runtime.hpp"
#include "actors/main/node/node_wishes.hpp"
#include "runtime/devices/broker.hpp"

namespace troupe::program {

/// Lives as long as the actors of its tree.
class node_kubelet {
public:
  node_kubelet(const settings::node& with, const container_runtime& on);
  node_kubelet(const node_kubelet&) = delete;
  node_kubelet& operator=(const node_kubelet&) = delete;
  ~node_kubelet() { devices_->stop(); }

  /// Once, when the runtime is started. `wishes.values` has the API, the informers and `files`.
  result<kubelet::assembled> assemble(const kernel::process_ptr& process, node_wishes wishes);
  /// This machine, also under a simulated runtime. Null before assemble().
  std::shared_ptr<runtime::host> machine() const { return machine_; }
  /// Its volumes; never null.
  std::shared_ptr<disks::driver> volumes() const { return disks_; }
  /// Finds claims that are over their size.
  checkup::check claims_check() const;

private:
  result<void> use_machine(kubelet::settings& k);
  void tend_machine(const node_wishes& wishes, kubelet::assembled& parts);

  const settings::node& with_;
  const container_runtime& runtime_;
  std::shared_ptr<runtime::host> machine_;
  std::shared_ptr<devices::broker> devices_;
  std::shared_ptr<disks::driver> disks_;
  std::shared_ptr<kernel::blocking_pool> probes_;
  std::shared_ptr<kernel::blocking_pool> mounts_;
  std::shared_ptr<kernel::blocking_pool> relief_;
  std::shared_ptr<kernel::blocking_pool> logind_;
};

} // namespace troupe::program
