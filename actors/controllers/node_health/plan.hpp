// The slow clocks of node health: a node that renews neither lease nor status for the grace period
// is Unknown, is tainted, and its pods are no longer ready.
#pragma once

#include "actors/controllers/action.hpp"
#include "config/api/views/node.hpp"
#include "config/api/views/pod.hpp"

#include <set>

namespace troupe::node_health {

struct health_settings {
  duration period = 5s;   // nodeMonitorPeriod: between two looks
  duration grace = 40s;   // nodeMonitorGracePeriod
  duration startup = 60s; // nodeStartupGracePeriod: for a node that never said anything
};

/// When each node was last heard of. Only that a value changed counts, and when it was seen to: the
/// clocks of nodes need not agree with ours. A new leader gives every node its full grace. `now` is
/// a steady clock's.
class heartbeats {
public:
  /// `renewed`: the lease's renewTime, or the Ready condition's lastHeartbeatTime.
  void lease(const std::string& node, std::optional<instant> renewed, instant now);
  void status(const std::string& node, std::optional<instant> heartbeat, instant now);
  void drop(const std::string& node);
  /// Of a node never heard of: `now` the first time it is asked for.
  instant last(const std::string& node, instant now);
  /// Those that were last heard of before `when`. Costs as much as it finds.
  std::vector<std::string> silent_since(instant when) const;
  /// The monitor looks `now`. What passed since its last look, beyond `usual`, is no node's
  /// silence: nobody was listening.
  void looked(instant now, duration usual);

private:
  struct entry {
    std::optional<instant> lease;
    std::optional<instant> status;
    instant at{};
  };
  entry& entry_of(const std::string& node, instant now);
  void heard(const std::string& node, entry& of, instant when);

  std::map<std::string, entry> nodes_;
  std::set<std::pair<instant, std::string>> by_time_;
  std::optional<instant> looked_;
};

struct node_observed {
  instant now{}; // the time of day, for what is written
  views::node node;
  duration silent_for{};          // by a clock that never jumps
  std::vector<views::pod> pods{}; // bound to it
  bool may_evict = true;          // the zone is not in a state where evictions stop
  health_settings limits{};
  /// Its lease, or without one the Node, in the version that was seen. It is taken for lost only if
  /// the store still has that version: the monitor's cache may be behind. Unset: without asking.
  std::optional<control::target> last_sign{};
};

/// Conditions, taints and the readiness of its pods.
[[nodiscard]] control::actions plan_node(const node_observed& o);

/// Region and zone of a node, by its labels; nodes without them are a zone, too.
std::string zone_of(const api::string_map& labels);

/// How a whole zone is: when most of it is lost, the trouble is more likely ours.
enum class zone_state : std::uint8_t { normal, partial, full };
/// Kubernetes: partial from 55 % and three nodes on, full when none is ready.
zone_state state_of_zone(std::size_t ready, std::size_t not_ready);

/// How many nodes of a zone may be tainted NoExecute, over time. (node-eviction-rate)
class eviction_rate {
public:
  /// Nodes per second: 0.1; in a partial outage 0.01 in clusters over 50 nodes, else 0; in a full
  /// outage of every zone none.
  void set(zone_state s, std::size_t nodes, bool every_zone_full);
  bool take(instant now);

private:
  double per_second_ = 0.1;
  double tokens_ = 1;
  std::optional<instant> at_;
};

/// Each zone is judged by itself: a lost one is emptied while another is healthy.
class zones {
public:
  struct count {
    std::size_t ready = 0;
    std::size_t lost = 0;
  };
  void set(const std::map<std::string, count>& all);
  /// Whether one more node of this zone may be tainted now.
  bool take(const std::string& zone, instant now) { return rates_[zone].take(now); }

private:
  std::map<std::string, eviction_rate> rates_;
};

} // namespace troupe::node_health
