// The node's final say on a pod, by the figures that the scheduler goes by. Pure. Nothing here
// takes longer with more pods.
#pragma once

#include "actors/kubelet/node/status.hpp"
#include "config/api/views/scheduling.hpp"

#include <unordered_map>

namespace troupe::kubelet {

struct refusal {
  std::string reason;
  std::string message;
  bool operator==(const refusal&) const = default;
};

/// What pods may have together, by resource; "pods" is their number.
views::amounts supply_of(const amounts& allocatable, std::uint32_t max_pods,
                         const device_counts& devices);

/// What the pods that were taken on, and are not over, have of the node.
class tenancy {
public:
  /// OutOfcpu, OutOfpods, ..., NodePorts; nothing: it fits. An extended resource that is not in
  /// `supply` is somebody else's to count.
  std::optional<refusal> refuse(const views::pod_demand& p, const views::amounts& supply) const;
  /// Whether it fits or not.
  void take(const views::pod_demand& p);
  /// False: it had nothing.
  bool release(const std::string& uid);

  struct resized {
    std::string lacks;  // what there is too little of, in words; empty: it has the new amounts
    bool never = false; // not even on the empty node
    bool frees = false; // others may fit now
  };
  /// All of `wanted` or none of it. Less than a pod has is never refused.
  resized resize(const std::string& uid, const views::amounts& wanted,
                 const views::amounts& supply);

private:
  struct share {
    views::amounts requests;
    std::vector<views::host_port> ports;
  };
  std::unordered_map<std::string, share> shares_; // by uid
  views::amounts used_;
  std::multimap<std::int64_t, views::host_port> ports_; // by number
};

/// NodeAffinity, when its nodeSelector or required affinity wants another node.
std::optional<refusal> refuse_by_labels(const views::pod_demand& p, const api::string_map& labels);
/// Under pressure a node takes critical pods only; if it lacks just memory, also those that ask
/// for something or tolerate that.
std::optional<refusal> refuse_by_pressure(const views::pod_demand& p, qos class_,
                                          const pressure& now);

/// Such as example.com/gpu.
inline bool is_extended(std::string_view resource) { return resource.find('/') != resource.npos; }

} // namespace troupe::kubelet
