// When a node is under pressure, and which pod has to go when it runs out of memory. Pure.
#pragma once

#include "actors/kubelet/node/status.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::kubelet {

/// From this priority on a pod is the node's own.
inline constexpr std::int64_t critical_priority = 2'000'000'000;
/// What a pod gets when the node cannot wait.
inline constexpr duration no_grace = 1s;

/// Remembers since when, and until when, the node was below its thresholds.
class pressure_watch {
public:
  /// `now`: of a steady clock.
  pressure see(const node_settings& settings, const runtime::machine_facts& machine, instant now);

private:
  std::map<scarce, instant> soft_since_;
  std::map<scarce, instant> last_below_;
};

/// A reason to evict.
struct shortage {
  scarce of = scarce::disk;
  std::uint64_t least = 0; // that is to be available
  std::uint64_t available = 0;
  duration grace = no_grace; // for the pod, at most
};
/// The first of `kinds` below its hard threshold, else below a soft one that is overdue. Nothing
/// counts before `known` has its condition: that keeps the next pod from taking the room.
std::optional<shortage> shortage_of(std::initializer_list<scarce> kinds,
                                    const node_settings& settings,
                                    const runtime::machine_facts& machine, const pressure& known);

struct eviction {
  std::string uid;
  std::string message;
  duration grace = no_grace;
  bool disrupts = true; // false: it broke a limit of its own
  bool operator==(const eviction&) const = default;
};

/// Nothing: nobody may be sent away. First goes who uses more memory than it asked for, of those
/// the least important, of those who exceeds its request the most.
std::optional<eviction> plan_eviction(const shortage& lack, const std::vector<pod>& pods,
                                      const std::vector<runtime::usage>& used);

/// Neither static, nor critical, nor on its way out.
bool may_be_evicted(const pod& p);

} // namespace troupe::kubelet
