// What goes into a support bundle. Each step blocks, and notes what it could not get.
#pragma once

#include "actors/main/bundle/contents.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

#include <vector>

namespace troupe::bundle {

/// A master or node that can be asked over HTTPS.
struct member_at {
  std::string folder; // in the bundle: "masters/NAME" or "nodes/NAME"
  std::string host;
  std::uint16_t port = 0;
};

struct on_machine {
  std::vector<member_at> members;
  /// The administrator's of each master, then each node's own.
  std::vector<kubeconfig::access> ways_in;
  std::string node; // the name of the first
};

/// Settings, certificates, logs and the network of this machine.
on_machine gather_machine(const std::string& data_dir, contents& to);

/// Objects from the API, and status, findings, metrics and trace from the processes.
void gather_cluster(const on_machine& here, contents& to);

} // namespace troupe::bundle
