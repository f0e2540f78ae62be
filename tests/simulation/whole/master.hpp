// All of a master in the simulated world: the tree of actors/main/master/master_parts.hpp.
#pragma once

#include "actors/main/master/master_parts.hpp"
#include "tests/simulation/cluster.hpp"

namespace troupe::sim {

struct whole_life final : life {
  explicit whole_life(const kernel::process_ptr& p);
  program::master_wires wires;
  kernel::stable<courier_actor> courier;
  std::shared_ptr<program::leadership_note> leadership =
    std::make_shared<program::leadership_note>();
};

/// How long a node must be silent, and then its pods are evicted: short, so that a run sees it.
struct node_clocks {
  duration grace = 40s;
  duration toleration = 300s;
};

/// Where a test changes each life of a master. Either may be null.
struct master_rewiring {
  using files_ptr = std::shared_ptr<wal::file_layer>;
  using tree_maker = std::function<kernel::tree(const program::master_wires&)>;
  std::function<files_ptr(const kernel::process_ptr&, files_ptr disk)> files{};
  /// Calls `make` once, which gives the program's own tree.
  std::function<kernel::tree(const kernel::process_ptr&, const program::master_wires&,
                             const tree_maker& make)>
    tree{};
  std::vector<std::string> controllers{"*"}; // as the setting
};

std::unique_ptr<master_program> whole_program(node_clocks clocks, master_rewiring changes = {});

} // namespace troupe::sim
