// What each kind of actor spends. These are the counts of kernel::vitals, taken after each message,
// so an actor that ends keeps its counts. A job on a counted pool is charged to the actor that
// posted it.
#pragma once

#include "actors/kernel/process_registry.hpp"
#include "actors/kernel/simulation/simulation.hpp"

#include <array>
#include <map>
#include <unordered_map>

namespace troupe::sim::growth {

/// Messages, objects visited, bytes parsed, bytes allocated.
using cost = std::array<std::uint64_t, 4>;
/// By kind of actor: the role of its process and its path, with `*` for what names one of many
/// ("node/kubelet/work/pods/*").
using costs = std::map<std::string, cost>;

/// Must outlive the world.
class ledger final : public kernel::witness {
public:
  /// Counts the actors of this process from now on.
  void watch(const kernel::process_ptr& process);
  std::shared_ptr<kernel::blocking_pool> counted(std::shared_ptr<kernel::blocking_pool> pool);
  /// Lets `span` pass, and returns what was spent meanwhile.
  costs measure(kernel::simulation& world, duration span);

  void handled(const std::string& process, const std::string& receiver, const char* type,
               const std::string& sender) override;

private:
  class charging_pool;

  costs spent_;
  std::unordered_map<std::string, std::string> roles_; // by process
  cost* working_ = nullptr;                            // in this step of the world; null: no actor
  bool measuring_ = false;
};

} // namespace troupe::sim::growth
