// "rollouts": a workload never has more pods than its replicas and surge, and its controller never
// takes more ready pods than maxUnavailable. Pure.
//
// A controller may act on any spec since the workload was last at rest, so the widest of them is
// the bound. It may not know yet of a pod that something else took; then only the surge is judged.
#pragma once

#include "actors/chaos/observers/objects/breach.hpp"

namespace troupe::chaos::objects {

class rollout_judge {
public:
  explicit rollout_judge(namespaces of) : of_(std::move(of)) {}

  void take(const step& s, remarks& to);
  /// Pods that were made, and orders to remove ready pods, that were held against a bound.
  std::int64_t additions() const { return additions_; }
  std::int64_t removals() const { return removals_; }

private:
  /// Of a ReplicaSet, StatefulSet or DaemonSet, or a sum of them.
  struct tally {
    std::int64_t active = 0;
    std::int64_t ready = 0;
    std::int64_t kept = 0;      // of the ready ones: those that their ReplicaSet still wants
    std::uint64_t ordinals = 0; // of a StatefulSet: the sum of those of the active ones
  };
  /// What has happened to a workload since it was last at rest.
  struct promise {
    bool known = false; // false: nothing is judged until the next rest
    std::int64_t most = 0;
    std::int64_t least = 0;
    instant since{};
    bool rolled = false;
    bool hurt = false;
    std::set<std::string> shrunk{}; // its ReplicaSets, by uid
  };
  struct family {
    seen_ptr head;              // null: its ReplicaSets are known before it, or outlive it
    std::set<std::string> sets; // of a Deployment, by uid
    promise has;
  };

  void take_pod(const step& s, const change& c, remarks& to);
  void take_set(const step& s, const change& c, remarks& to);
  void take_head(const step& s, const change& c);
  void take_node(const change& c);
  void judge_removal(const step& s, const family& f, const seen& about, remarks& to);
  void look_for_rest(family& f, instant at);
  void drop_if_empty(const std::string& uid);
  family* family_above(const seen& pod);
  tally tally_of(const std::string& uid) const;
  tally sum_of(const family& f) const;

  namespaces of_;
  std::map<std::string, family> families_; // by the uid of their head
  std::map<std::string, seen_ptr> sets_;   // ReplicaSets, by uid
  std::map<std::string, tally> pods_;      // by the uid of their controller
  std::set<std::string> nodes_;            // all that there ever were
  bool blurred_ = false;                   // the last step was not exact
  std::int64_t additions_ = 0;
  std::int64_t removals_ = 0;
};

} // namespace troupe::chaos::objects
