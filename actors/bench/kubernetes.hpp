// Kubernetes' own control plane as the peer: three masters on 127.0.0.1, each with etcd, an API
// server, a controller manager and a scheduler. Request limits are lifted, and a Node that no
// kubelet speaks for stays Ready.
#pragma once

#include "actors/bench/members.hpp"

namespace troupe::bench {

struct kubernetes_programs {
  std::string etcd; // paths
  std::string api_server;
  std::string controller_manager;
  std::string scheduler;
  std::string etcd_version; // "3.6.5"
};

/// Looks in the folder KUBE_BIN, then in the PATH. Fails when a program is missing, or etcd is
/// older than 3.5. Writes a file into `directory`.
result<kubernetes_programs> find_kubernetes(const std::string& directory);

/// Starts etcd and the API servers. `directory` exists.
result<control_plane> start_kubernetes(const kubernetes_programs& programs,
                                       const std::string& directory, instant now);
/// Starts the controller manager and the scheduler of `master` (from 0), whose API must be ready.
result<void> start_controllers(control_plane& of, const kubernetes_programs& programs,
                               std::size_t master);

} // namespace troupe::bench
