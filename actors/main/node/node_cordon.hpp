// Remembers whether this node's Node is cordoned, in DATA_DIR/cordoned, so that a Node that is
// deleted comes back as it was: also when the node was stopped meanwhile.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/kubelet/node/status.hpp"

namespace troupe::program {

struct cordon_dependencies {
  std::string node;
  std::string data_dir;
  client::informer_actor nodes;
  std::shared_ptr<kubelet::node_boards> boards;
  std::shared_ptr<board<revision>> version; // of the Node, as the watch has it
  std::shared_ptr<kernel::blocking_pool> files;
};

/// Reads the file at once.
kernel::child cordon_keeper(cordon_dependencies with);

} // namespace troupe::program
