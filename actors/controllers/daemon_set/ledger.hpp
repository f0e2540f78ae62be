// The nodes of one DaemonSet, sorted by what they need. Most need nothing, or wait for their turn
// in a rollout: those are only counted, and a plan takes as many of them as it has room for.
#pragma once

#include "actors/controllers/daemon_set/observed.hpp"

#include <set>

namespace troupe::daemon_set {

class ledger {
public:
  using pod_ptr = std::shared_ptr<const daemon>;
  using node_names = std::set<std::string>;

  /// One node with the set's pods on it, by name.
  struct place {
    bool exists = false;
    fit fits = fit::none;
    std::map<std::string, pod_ptr> pods;
  };
  /// Of a node that is to have a pod, and has at most one, which the set selects.
  enum class state : std::uint8_t { vacant, starting, serving, leaving };
  /// With the revision hash of that pod.
  using bunch = std::pair<state, std::string>;

  explicit ledger(std::shared_ptr<const view> set) : set_(std::move(set)) {}
  [[nodiscard]] bool fits(const std::shared_ptr<const view>& set) const;

  /// The pod or node of that name as it is now. Null, or a pod that the set does not control: it
  /// does not count.
  void put_pod(const std::string& name, const pod_ptr& pod);
  void put_node(const std::string& name, const views::node* node);
  /// Sorts the nodes that have changed, and those that were in no bunch. Call it before each plan.
  void sort(instant now);

  [[nodiscard]] const place& at(const std::string& node) const { return places_.at(node).here; }
  /// The nodes that are in no bunch: the plan looks at each.
  [[nodiscard]] const node_names& open() const { return open_; }
  [[nodiscard]] const std::map<bunch, node_names>& bunches() const { return bunches_; }

private:
  struct entry {
    place here;
    std::optional<bunch> in; // nothing: it is open, or has no pod and is to have none
  };
  place& reopen(const std::string& node);
  [[nodiscard]] std::optional<bunch> bunch_of(const place& p, instant now) const;

  std::shared_ptr<const view> set_;
  std::map<std::string, entry> places_;        // by node
  std::map<std::string, std::string> targets_; // the node of each pod
  node_names open_;
  std::map<bunch, node_names> bunches_;
};

} // namespace troupe::daemon_set
