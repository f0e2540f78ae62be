// The scheduler's core: informers' news in, decisions out. No clock, no requests.
//
//   core c{{.seed = 42}};
//   c.put_node(node); c.put_pod(pod, now);
//   for (auto& d : c.decide(256, now)) ...   // bind d.node, or tell d.message
//   c.bind_failed(uid, now);                 // the pod is tried again
#pragma once

#include "actors/scheduler/framework/budgets.hpp"
#include "actors/scheduler/framework/candidates.hpp"
#include "actors/scheduler/framework/explain.hpp"
#include "actors/scheduler/queue/queue.hpp"

#include <list>

namespace troupe::scheduler {

/// A pod as requests name it.
struct pod_ref {
  std::string ns;
  std::string name;
  std::string uid;
  std::size_t bytes = 0; // of the stored pod; the actor fills it in
  bool operator==(const pod_ref&) const = default;
};

struct decision {
  pod_ref pod;
  std::string node;             // where to bind it; empty: nowhere
  std::string message;          // nowhere: why, as the event FailedScheduling tells it
  std::string nominated;        // nowhere: the node that `victims` are evicted from
  std::vector<pod_ref> victims; // to be deleted
  std::vector<pod_ref> lapsed;  // no node is kept for them any more: their status has to say so
  /// It is not to be bound yet: these are written, and another decision follows once its claims are.
  std::optional<std::vector<volume_order>> volumes_first{};
  bool operator==(const decision&) const = default;
};

class core {
public:
  struct settings {
    std::uint64_t seed = 1;
    std::string name = "default-scheduler"; // the spec.schedulerName it serves
    std::size_t kept = 256;                 // shapes whose candidates are kept
    std::int32_t affinity_pull = 1;         // hardPodAffinityWeight
    std::size_t score_percentage = 0;       // percentageOfNodesToScore: of pods without equals
    queue::limits waiting{};
  };
  explicit core(settings s)
      : settings_(std::move(s))
      , picture_(settings_.affinity_pull)
      , queue_(settings_.waiting)
      , random_(settings_.seed) {}

  void put_node(const views::node_supply& n, instant now);
  void drop_node(std::string_view name);
  void put_namespace(const std::string& name, const api::string_map& labels, instant now);
  /// Also of pods that have a node, ended or are being deleted.
  void put_pod(const views::pod_demand& d, instant now);
  bool serves(std::string_view scheduler) const { return scheduler == settings_.name; }
  void drop_pod(std::string_view uid, instant now);
  void put_claim(const views::claim& c, instant now);
  void drop_claim(const std::string& ns, const std::string& name);
  /// A volume, a storage class, or what CSI drivers say of themselves, of nodes and of capacity.
  template <class View> void put_storage(const View& v, instant now) {
    if (picture_.put_storage(v))
      queue_.happened(some_volume, now);
  }
  void drop_volume(const std::string& name) { picture_.storage().drop_volume(name); }
  void drop_storage_class(const std::string& name) { picture_.storage().drop_class(name); }
  void put_budget(views::disruption_budget b) { budgets_.put(std::move(b)); }
  void drop_budget(const std::string& ns, const std::string& name) { budgets_.drop(ns, name); }

  /// Decides for at most `most` pods. A pod with a node counts as placed from now on (assumed).
  std::vector<decision> decide(std::size_t most, instant now);
  /// After `decide` has thrown: the pod that it was deciding for. The core is of no use any more.
  const std::optional<pod_ref>& in_hand() const { return in_hand_; }
  /// An assumed pod could not be bound.
  void bind_failed(std::string_view uid, instant now);

  /// Whoever was to bind is gone: what is assumed and not bound is to be decided again.
  void forget_assumed(instant now);

  /// When `decide` has something to do; nullopt: not before something happens.
  std::optional<instant> next() const { return queue_.next(); }
  /// Why the pod fits nowhere right now, node by node; empty: it is unknown or fits.
  std::vector<std::pair<std::string, std::vector<std::string>>> why(std::string_view uid) const;

  const picture& seen() const { return picture_; }
  const queue& waiting() const { return queue_; }
  /// Most of what the picture has interned is no longer used: feed a new core.
  bool worn_out() const { return picture_.worn_out(); }

private:
  struct kept_candidates {
    candidates nodes;
    std::list<shape_id>::iterator used;
    std::uint64_t refused_at = ~std::uint64_t{0}; // the picture's changes() at `reason`
    explanation reason;
  };

  kept_candidates& candidates_of(shape_id s);
  node_id pick(pod_id p);
  node_id pick_named(const shape& s);
  decision refuse(pod_id p, instant now);
  bool make_room(pod_id p, const eligibility& e, decision& out);
  bool is_being_freed(pod_id p, node_id n) const;
  void settle(pod_id p, node_id n, decision& out);
  pod_ref ref(pod_id p) const;
  std::uint64_t workload_of(pod_id p) const;
  void forget(pod_id p, instant now);

  // core_volumes.cpp
  struct awaited_volumes {
    std::vector<volume_order> orders;
    instant until{};
  };
  void order_volumes(pod_id p, instant now, decision& out);
  void look_at_awaited(std::size_t most, instant now, std::vector<decision>& out);
  void stop_awaiting(pod_id p, instant now);

  settings settings_;
  picture picture_;
  budgets budgets_;
  queue queue_;
  random_source random_;
  std::optional<pod_ref> in_hand_;
  node_id start_ = 0; // where the next sample begins
  std::map<shape_id, kept_candidates> kept_;
  std::list<shape_id> recently_; // used, the latest first
  std::map<pod_id, node_id> assumed_;
  std::map<pod_id, awaited_volumes> awaiting_; // assumed, and not to be bound yet
  std::map<pod_id, node_id> nominated_; // room that was made for a pod is counted as its
};

} // namespace troupe::scheduler
