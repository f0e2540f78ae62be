// The carriers of one node: that of its own mode, and those that it keeps for other nodes while the
// cluster changes its mode. An overlay stands only while it has a peer, and behind its guard.
#pragma once

#include "netd/podnet/guard.hpp"
#include "netd/podnet/plan.hpp"

#include <functional>
#include <memory>

namespace troupe::netd {

struct carrier_kind {
  std::function<result<std::shared_ptr<carrier>>()> open; // changes nothing yet
  std::function<result<void>()> remove;                   // what an earlier process left
};
using carrier_kinds = std::map<pod_mode, carrier_kind>; // all of `carried_modes`

/// Calls may block; one at a time, on any thread. What it has made outlives it.
class carrier_set {
public:
  /// Changes nothing yet. Fails, with the fix, if the machine cannot run the node's mode. But
  /// `vxlan` with direct routing, the default, then becomes `routes`, and `look` reports that.
  static result<std::unique_ptr<carrier_set>> open(podnet_options options, carrier_kinds kinds);

  /// What the node should publish.
  offer offered() const;
  /// Offers that mode too, until it is retired. If the machine cannot run it, `look` reports that.
  void accept(pod_mode mode);
  /// For each check: stops offering a mode other than its own after three calls in which it was not
  /// needed. `needed` is also given the subnets that have a route by BGP. True: the offer changed.
  bool retire(const std::function<bool(pod_mode, const std::set<std::string>&)>& needed);

  /// Before the plan's routes are set: takes in its new peers. Does as much as it can; the failure
  /// is the first one met, and the next plan must then be whole.
  result<void> extend(const podnet_plan& plan, bool links_changed);
  /// After they are: lets go of the peers that it no longer has.
  result<void> prune();
  /// Repairs what others have changed. Returns that, and all that does not work now.
  checkup::findings look();
  /// Removes all of every mode. The next plan must be whole.
  result<void> remove();

private:
  struct slot {
    carrier_kind kind;
    std::shared_ptr<carrier> it{}; // null: not opened
    bool accepted = false;
    std::string refusal{}; // why it could not be opened
    int unneeded = 0;      // checks in a row
    bool runs = false;
    bool may_exist = true; // in the kernel
    std::map<std::string, carried_node> members{};
    std::set<std::string> coming{};  // members that the carrier is to be told of
    std::set<std::string> leaving{}; // likewise, and they go then
  };

  carrier_set(podnet_options options, carrier_kinds kinds);
  void note_peers(const podnet_plan& plan);
  void count(pod_mode mode, const carried_node& member, int by);
  bool is_wanted(pod_mode mode) const;
  guard_frame frame() const;
  carried_changes no_changes(pod_mode mode) const;

  podnet_options o_;
  std::map<pod_mode, slot> slots_;
  overlay_guard guard_;
  std::map<std::string, peer> peers_; // by primary subnet
  carried_node self_;                 // without subnets: this node serves no pods
  offer published_;
  std::uint32_t link_mtu_ = 0; // bytes
  std::string without_vxlan_;  // why the mode is `routes` against the settings
};

} // namespace troupe::netd
