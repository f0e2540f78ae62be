// A node's container runtime on the world's time: like containerd, it outlives the node's program.
#pragma once

#include "actors/kernel/simulation/simulation.hpp"
#include "runtime/fake/driver.hpp"

namespace troupe::sim {

/// Containers start and end at their own pace. Must be owned by a shared_ptr.
class node_runtime : public std::enable_shared_from_this<node_runtime> {
public:
  /// Runtimes that differ in `node` or `generation` give different addresses.
  node_runtime(kernel::simulation& world, std::size_t node, std::uint64_t generation);

  fake::driver& driver() { return *driver_; }
  /// What is there at this moment, past all actors; nothing while it is away.
  runtime::inventory peek();
  /// Every call is answered unavailable, or works again.
  void set_away(bool away);
  /// Nothing happens in it, or all that has waited.
  void set_frozen(bool frozen);
  /// All its containers and sandboxes die. It remembers them.
  void lose_power();

private:
  void after(duration span, std::function<void()> work);

  kernel::simulation& world_;
  std::unique_ptr<fake::driver> driver_;
  std::vector<std::function<void()>> waiting_; // while it is frozen
  bool peeking_ = false;
  bool away_ = false;
  bool frozen_ = false;
};

} // namespace troupe::sim
