#include "actors/controllers/stateful_set/plan.hpp"

#include "actors/controllers/json.hpp"
#include "actors/controllers/stateful_set/claims.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::stateful_set {
namespace {

using nlohmann::json;
using workload::controller_revision;

constexpr const char* name_label = "statefulset.kubernetes.io/pod-name";
constexpr const char* ordinal_label = "apps.kubernetes.io/pod-index";

bool is_of(const views::pod& pod, const controller_revision& r) {
  return workload::entry(pod.meta.labels, workload::revision_label) == r.meta.name;
}

class planner {
public:
  explicit planner(const observed& o)
      : o_(o), set_(o.set), by_(workload::stateful_sets, o.set.meta, o.trouble) {}

  control::actions run() {
    claim_pods();
    auto history = workload::revise(set_, o_.revisions, "controller.kubernetes.io/hash", by_);
    if (history.empty())
      return by_.done();
    current_ = update_ = history.back();
    for (const auto* r : history)
      if (r->meta.name == set_.current_revision && !r->pod_template.empty())
        current_ = r;
    report();
    if (set_.meta.deleted)
      return by_.done();
    retain_claims(o_, pods_, by_);
    if (fill() && shrink() && set_.rolls)
      roll();
    workload::prune(
      set_, history, [&](const auto& r) { return in_use(r); }, by_);
    return by_.done();
  }

private:
  void claim_pods() {
    for (const auto& pod : o_.pods) {
      auto ordinal = set_.ordinal_of_pod(pod->meta.name);
      auto how = control::tie_of(pod->meta, set_.meta, set_.selector);
      if (ordinal && by_.keeps(workload::pods, pod->meta, how))
        pods_.emplace(*ordinal, pod.get());
    }
  }

  bool in_use(const controller_revision& r) const {
    return &r == current_ || std::any_of(pods_.begin(), pods_.end(), [&](const auto& p) {
      return is_of(*p.second, r);
    });
  }

  bool serves(const views::pod& pod) const {
    return pod.active() && pod.available(set_.min_ready_seconds, o_.now);
  }

  template <class Test> std::int64_t count(Test holds) const {
    return std::count_if(pods_.begin(), pods_.end(),
                         [&](const auto& p) { return holds(*p.second); });
  }

  void report() {
    auto made_of = [&](const controller_revision& r) {
      return count([&](const auto& p) { return !p.meta.deleted && is_of(p, r); });
    };
    auto ready = count([](const auto& p) { return !p.ended() && p.ready(); });
    auto available = count([&](const auto& p) {
      return !p.ended() && workload::available(p, set_.min_ready_seconds, o_.now, by_);
    });
    auto updated = made_of(*update_);
    if (updated == set_.replicas && ready == updated && std::ssize(pods_) == updated)
      current_ = update_;
    by_.report(set_.status, {{"observedGeneration", set_.meta.generation},
                             {"replicas", pods_.size()},
                             {"readyReplicas", control::count_json(ready)},
                             {"availableReplicas", available},
                             {"currentReplicas", control::count_json(made_of(*current_))},
                             {"updatedReplicas", control::count_json(updated)},
                             {"currentRevision", current_->meta.name},
                             {"updateRevision", update_->meta.name},
                             {"collisionCount", set_.collisions}});
  }

  /// Gives each wanted ordinal its pod, from the lowest. False: all else has to wait.
  bool fill() {
    std::int64_t missing = 0;
    for (auto ordinal = set_.start; set_.wants(ordinal) && missing < workload::burst; ++ordinal) {
      if (by_.full())
        return false;
      auto found = pods_.find(ordinal);
      if (found == pods_.end()) {
        ++missing;
        if (provide_claims(o_, ordinal, by_))
          create(ordinal);
      } else if (!found->second->meta.deleted) {
        tend(ordinal, *found->second);
      }
      if (set_.ordered && (found == pods_.end() || !serves(*found->second)))
        return false;
    }
    return true;
  }

  void tend(std::int64_t ordinal, const views::pod& pod) {
    if (pod.ended())
      return replace_ended(pod);
    if (pod.phase == "Pending")
      provide_claims(o_, ordinal, by_);
    if (workload::entry(pod.meta.labels, name_label) != pod.meta.name)
      by_.order(control::patch{.at = control::at(workload::pods.of, pod.meta),
                               .body = json{{"metadata", {{"labels", identity(ordinal)}}}}.dump()});
  }

  void replace_ended(const views::pod& pod) {
    if (auto pause = o_.ended.pause(pod.meta.name, pod.meta, o_.now); pause > 0s)
      return by_.wake_after(pause);
    auto who = "StatefulSet " + set_.meta.ns + '/' + set_.meta.name;
    if (pod.phase == "Failed")
      by_.warn("RecreatingFailedPod", who + " is recreating failed Pod " + pod.meta.name);
    else
      by_.say("RecreatingTerminatedPod", who + " is recreating terminated Pod " + pod.meta.name);
    remove(pod);
  }

  /// Deletes the pods that are not wanted, from the highest. False: the update has to wait.
  bool shrink() {
    auto first_ill =
      std::find_if(pods_.begin(), pods_.end(), [&](const auto& p) { return !serves(*p.second); });
    for (auto at = pods_.rbegin(); at != pods_.rend(); ++at) {
      const auto& [ordinal, pod] = *at;
      if (set_.wants(ordinal))
        continue;
      if (!pod->meta.deleted
          && (!set_.ordered || serves(*pod) || pod->ended() || first_ill->second == pod))
        remove(*pod);
      if (set_.ordered)
        return false;
    }
    return true;
  }

  /// Deletes outdated pods, from the highest. One that does not serve takes nothing away, so it
  /// waits only for the replacements that are under way.
  void roll() {
    auto most = std::max<std::int64_t>(set_.max_unavailable.of(set_.replicas, false), 1);
    auto unavailable = set_.replicas;
    auto under_way = set_.replicas - set_.partition;
    std::vector<const views::pod*> outdated;
    for (auto at = pods_.rbegin(); at != pods_.rend(); ++at) {
      const auto& [ordinal, pod] = *at;
      if (!set_.wants(ordinal) || !pod->active())
        continue;
      unavailable -= serves(*pod) ? 1 : 0;
      if (is_held_back(ordinal))
        continue;
      if (!is_of(*pod, *update_))
        outdated.push_back(pod);
      under_way -= serves(*pod) || !is_of(*pod, *update_) ? 1 : 0;
    }
    for (const auto* pod : outdated)
      if ((serves(*pod) ? unavailable : under_way) < most) {
        remove(*pod);
        ++under_way;
        unavailable += serves(*pod) ? 1 : 0;
      }
  }

  bool is_held_back(std::int64_t ordinal) const { return ordinal < set_.start + set_.partition; }

  json identity(std::int64_t ordinal) const {
    return {{name_label, set_.pod_name(ordinal)}, {ordinal_label, std::to_string(ordinal)}};
  }

  void create(std::int64_t ordinal) {
    const auto& from = is_held_back(ordinal) ? *current_ : *update_;
    auto name = set_.pod_name(ordinal);
    auto pod = by_.child(workload::pods, json::parse(from.pod_template), name);
    pod["metadata"]["generateName"] = set_.meta.name + '-';
    pod["metadata"]["labels"][workload::revision_label] = from.meta.name;
    pod["metadata"]["labels"].update(identity(ordinal));
    pod["spec"]["hostname"] = name;
    pod["spec"]["subdomain"] = set_.service;
    mount_claims(set_, ordinal, pod["spec"]);
    auto what = "create Pod " + name + " in StatefulSet " + set_.meta.name;
    by_.warn_of_trouble("FailedCreate", what + " failed error: ");
    by_.create(workload::pods, pod);
    by_.say("SuccessfulCreate", what + " successful");
  }

  void remove(const views::pod& pod) {
    if (++removed_ > workload::burst)
      return;
    auto what = "delete Pod " + pod.meta.name + " in StatefulSet " + set_.meta.name;
    by_.warn_of_trouble("FailedDelete", what + " failed error: ");
    by_.confirm();
    by_.order(control::remove{.at = control::at(workload::pods.of, pod.meta)});
    by_.say("SuccessfulDelete", what + " successful");
  }

  const observed& o_;
  const view& set_;
  workload::parent by_;
  members pods_;
  const controller_revision* current_ = nullptr; // of the pods below the partition
  const controller_revision* update_ = nullptr;
  std::int64_t removed_ = 0;
};

} // namespace

control::actions plan(const observed& o) { return planner{o}.run(); }

} // namespace troupe::stateful_set
