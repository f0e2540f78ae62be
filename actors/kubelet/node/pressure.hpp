// Which pod has to go when a node runs out of memory. Pure.
#pragma once

#include "actors/kubelet/node/status.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::kubelet {

struct eviction {
  std::string uid;
  std::string message;
  bool operator==(const eviction&) const = default;
};

/// Nothing: there is enough, or nobody may be sent away. First goes who uses more than it asked
/// for, of those the least important, of those who exceeds its request the most.
std::optional<eviction> plan_eviction(const node_settings& settings,
                                      const runtime::machine_facts& machine,
                                      const std::vector<pod>& pods,
                                      const std::vector<runtime::usage>& used);

/// Neither static, nor critical, nor on its way out.
bool may_be_evicted(const pod& p);

/// Below what evictionHard wants.
bool lacks_memory(const node_settings& settings, const runtime::machine_facts& machine);

} // namespace troupe::kubelet
