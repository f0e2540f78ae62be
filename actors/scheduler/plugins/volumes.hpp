// A pod waits for its claims, and goes where their volumes can be reached, found or made.
#pragma once

#include "actors/scheduler/framework/context.hpp"

namespace troupe::scheduler {

struct volumes {
  static std::string text_of(const picture& p, node_id n, std::uint32_t claim);
  static constexpr reason no_claim{.text = {}, .ended_by = some_volume, .more = text_of};
  static constexpr reason unbound{.text = "pod has unbound immediate PersistentVolumeClaims",
                                  .ended_by = some_volume};
  static constexpr reason in_use{.text = "node has pod using PersistentVolumeClaim with the same "
                                         "name and ReadWriteOncePod access mode",
                                 .ended_by = some_volume | some_pod_gone,
                                 .evicting_helps = true};
  static constexpr reason none_to_bind{
    .text = "node(s) didn't find available persistent volumes to bind",
    .ended_by = some_volume | some_node_labels};
  static constexpr reason no_room{.text = "node(s) did not have enough free storage",
                                  .ended_by = some_volume | some_node_labels};
  static constexpr reason too_many{.text = "node(s) exceed max volume count",
                                   .ended_by = some_volume | some_pod_gone,
                                   .evicting_helps = true};
  static constexpr reason missing{
    .text = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)",
    .ended_by = some_volume};
  static constexpr reason elsewhere{.text = "node(s) didn't match PersistentVolume's node affinity",
                                    .ended_by = some_volume | some_node_labels};
  static constexpr reason other_zone{.text = "node(s) had no available volume zone",
                                     .ended_by = some_volume | some_node_labels};
  static auto reads(auto& pod) { return std::tie(pod.meta.ns, pod.claims); }

  static verdict refuse(const context& c);
  static verdict filter(const context& c, node_id n) {
    return c.shape.claims.empty() ? verdict{} : reach(c, n);
  }
  static verdict reach(const context& c, node_id n);
  /// Whether the volume of a bound claim can be used there.
  static verdict reach_bound(const picture& p, const claim_entry& claim, node_id n);
  /// Finds each unbound claim a volume at the node, or a provisioner. `orders`, unless null, gets
  /// what has to be written for that.
  static verdict provide(const picture& p, const shape& s, node_id n,
                         std::vector<volume_order>* orders);
};

} // namespace troupe::scheduler
