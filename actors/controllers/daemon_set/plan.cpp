#include "actors/controllers/daemon_set/plan.hpp"

#include "actors/controllers/daemon_set/ledger.hpp"
#include "actors/controllers/json.hpp"
#include "actors/controllers/names.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::daemon_set {
namespace {

using nlohmann::json;

std::string_view hash_of(const api::metadata& of) {
  return workload::entry(of.labels, workload::revision_label);
}

/// What the pods of a revision have as their label; one made by hand may lack a hash.
std::string hash_of(const workload::controller_revision& r) {
  return hash_of(r.meta).empty() ? control::safe_hash(r.pod_template)
                                 : std::string{hash_of(r.meta)};
}

/// One node, with the set's pods on it.
struct post {
  bool exists = false;
  fit fits = fit::none;
  std::vector<const daemon*> pods; // those that are kept rather come first
  const daemon* updated = nullptr; // the active pods that are kept; both only during a surge
  const daemon* outdated = nullptr;
};

class planner {
public:
  explicit planner(const observed& o)
      : o_(o), set_(o.set), by_(workload::daemon_sets, o.set.meta, o.trouble) {}

  control::actions run() {
    survey();
    auto history = workload::revise(set_, o_.revisions, workload::revision_label, by_);
    if (history.empty())
      return by_.done();
    for (const auto* r : history)
      if (r->pod_template == set_.pod_template)
        current_.insert(hash_of(*r));
    if (o_.sorted != nullptr)
      draw_from(*o_.sorted);
    report();
    if (set_.meta.deleted)
      return by_.done();
    for (auto& [node, at] : posts_)
      tend(node, at);
    if (surges())
      roll_new_first();
    else if (set_.rolls)
      roll_old_first();
    create(hash_of(*history.back()));
    workload::prune(
      set_, history, [&](const auto& r) { return in_use(hash_of(r)); }, by_);
    return by_.done();
  }

private:
  void survey() {
    for (const auto& node : o_.nodes) {
      auto fits = set_.fit_of(*node);
      posts_[node->meta.name] = {.exists = true, .fits = fits};
      desired_ += fits == fit::belongs ? 1 : 0;
    }
    for (const auto& pod : o_.pods)
      pods_.push_back(pod.get());
    if (o_.sorted != nullptr) {
      std::map<std::string_view, const daemon*> own;
      for (const auto& node : o_.sorted->open())
        for (const auto& [name, pod] : add_post(node, o_.sorted->at(node)).pods)
          own.emplace(name, pod.get());
      for (const auto& [name, pod] : own)
        pods_.push_back(pod);
    }
    for (const auto* pod : pods_)
      if (by_.keeps(workload::pods, pod->meta, control::tie_of(pod->meta, set_.meta, set_.selector))
          && !(pod->ended() && pod->meta.deleted))
        posts_[pod->target].pods.push_back(pod);
    auto rank = [](const daemon* p) {
      return std::tuple{!p->active(), p->node.empty(), p->meta.created, !p->ready()};
    };
    for (auto& [node, at] : posts_)
      std::stable_sort(at.pods.begin(), at.pods.end(),
                       [&](const auto* a, const auto* b) { return rank(a) < rank(b); });
  }

  const ledger::place& add_post(const std::string& node, const ledger::place& p) {
    posts_[node] = {.exists = p.exists, .fits = p.fits};
    desired_ += p.fits == fit::belongs ? 1 : 0;
    return p;
  }

  /// Makes posts of as many nodes of each bunch as this plan can act on, and counts the others.
  void draw_from(const ledger& all) {
    using state = ledger::state;
    auto total = desired_;
    std::int64_t down = 0;
    for (const auto& [of, nodes] : all.bunches()) {
      total += std::ssize(nodes);
      down += of.first == state::serving ? 0 : std::ssize(nodes);
    }
    auto room = surges() ? set_.max_surge.of(total, true)
                         : std::max<std::int64_t>(set_.max_unavailable.of(total, true), 1) - down;
    for (const auto& [of, nodes] : all.bunches()) {
      const auto is = of.first;
      const bool updated = is != state::vacant && current_.contains(of.second);
      const bool rolls = set_.rolls && !updated && is != state::leaving;
      auto most = is == state::vacant || (rolls && is == state::starting) ? workload::burst
                  : rolls ? std::clamp<std::int64_t>(room, 0, workload::burst)
                          : 0;
      auto left = std::ssize(nodes);
      for (auto node = nodes.begin(); most > 0 && left > 0; ++node, --most, --left)
        for (const auto& [name, pod] : add_post(*node, all.at(*node)).pods)
          posts_[*node].pods.push_back(pod.get());
      desired_ += left;
      others_.scheduled += is == state::vacant ? 0 : left;
      others_.serving += is == state::serving ? left : 0;
      others_.down += is == state::serving ? 0 : left;
      others_.updated += updated ? left : 0;
    }
  }

  bool surges() const { return set_.max_surge.value > 0; }
  bool is_updated(const daemon& pod) const { return current_.contains(hash_of(pod.meta)); }
  bool serves(const daemon* pod) {
    return pod != nullptr && pod->active()
           && workload::available(*pod, set_.min_ready_seconds, o_.now, by_);
  }
  bool in_use(const std::string& hash) const {
    auto has_it = [&](const auto& bunch) {
      return bunch.first.first != ledger::state::vacant && bunch.first.second == hash;
    };
    return std::ranges::any_of(pods_, [&](const auto* p) { return hash_of(p->meta) == hash; })
           || (o_.sorted != nullptr && std::ranges::any_of(o_.sorted->bunches(), has_it));
  }

  void report() {
    std::int64_t scheduled = others_.scheduled, misplaced = 0, ready = others_.serving,
                 available = others_.serving, updated = others_.updated;
    for (const auto& [node, at] : posts_) {
      if (!at.exists || at.pods.empty())
        continue;
      if (at.fits != fit::belongs) {
        ++misplaced;
        continue;
      }
      const auto* pod = at.pods.front();
      ++scheduled;
      ready += pod->active() && pod->ready() ? 1 : 0;
      available += serves(pod) ? 1 : 0;
      updated += is_updated(*pod) ? 1 : 0;
    }
    by_.report(set_.status, {{"observedGeneration", set_.meta.generation},
                             {"desiredNumberScheduled", desired_},
                             {"currentNumberScheduled", scheduled},
                             {"numberMisscheduled", misplaced},
                             {"numberReady", ready},
                             {"updatedNumberScheduled", control::count_json(updated)},
                             {"numberAvailable", control::count_json(available)},
                             {"numberUnavailable", control::count_json(desired_ - available)}});
  }

  /// Chooses the pods that a node keeps and deletes the others.
  void tend(const std::string& node, post& at) {
    if (at.fits == fit::belongs && at.pods.empty())
      vacant_.push_back(node);
    for (const auto* pod : at.pods) {
      // What was bound to a node that is gone is the pod collector's.
      if (pod->meta.deleted || (!at.exists && !pod->node.empty()))
        continue;
      auto& place = is_updated(*pod) ? at.updated : at.outdated;
      bool taken = surges() ? place != nullptr : at.updated != nullptr || at.outdated != nullptr;
      bool left_behind = at.fits == fit::stays && set_.rolls && !is_updated(*pod);
      if (pod->ended())
        remove_ended(*pod);
      else if (at.fits == fit::none || taken || left_behind)
        remove(*pod);
      else
        place = pod;
    }
  }

  void roll_old_first() {
    auto room = std::max<std::int64_t>(set_.max_unavailable.of(desired_, true), 1) - others_.down;
    for (const auto& [node, at] : posts_)
      if (at.fits == fit::belongs && !serves(at.updated) && !serves(at.outdated))
        --room;
    for (const auto& [node, at] : posts_)
      if (at.outdated != nullptr && (!serves(at.outdated) || room-- > 0))
        remove(*at.outdated);
  }

  void roll_new_first() {
    auto room = set_.max_surge.of(desired_, true);
    for (const auto& [node, at] : posts_) {
      if (at.outdated == nullptr || at.pods.size() == 1)
        continue;
      if (at.updated != nullptr && (serves(at.updated) || !at.outdated->ready()))
        remove(*at.outdated);
      --room;
    }
    for (const auto& [node, at] : posts_)
      if (at.outdated != nullptr && at.pods.size() == 1 && (!serves(at.outdated) || room-- > 0))
        vacant_.push_back(node);
  }

  void remove_ended(const daemon& pod) {
    if (auto pause = o_.ended.pause(pod.target, pod.meta, o_.now); pause > 0s)
      return by_.wake_after(pause);
    auto which = " daemon pod " + pod.meta.ns + '/' + pod.meta.name + " on node " + pod.target;
    if (pod.phase == "Failed")
      by_.warn("FailedDaemonPod", "Found failed" + which + ", will try to kill it");
    else
      by_.say("SucceededDaemonPod", "Found succeeded" + which + ", will try to delete it");
    remove(pod);
  }

  void remove(const daemon& pod) {
    if (++removed_ <= workload::burst)
      by_.delete_pod(pod.meta);
  }

  void create(const std::string& hash) {
    vacant_.resize(std::min<std::size_t>(vacant_.size(), workload::burst));
    random_source random{o_.seed};
    auto prefix = set_.meta.name + '-';
    for (const auto& node : vacant_) {
      if (by_.full())
        return;
      auto pod = by_.child(workload::pods, json::parse(set_.tolerant_template),
                           control::random_name(prefix, random));
      pod["metadata"]["generateName"] = prefix;
      pod["metadata"]["labels"][workload::revision_label] = hash;
      json term;
      term["matchFields"].push_back(
        {{"key", "metadata.name"}, {"operator", "In"}, {"values", json::array({node})}});
      auto& affinity = pod["spec"]["affinity"]["nodeAffinity"];
      affinity["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"] =
        json::array({term});
      affinity.erase("requiredDuringSchedulingRequiredDuringExecution"); // fit_of sees to that
      by_.create_pod(pod);
    }
  }

  const observed& o_;
  const view& set_;
  workload::parent by_;
  std::vector<const daemon*> pods_;   // orphans, then its own; without those in bunches
  std::map<std::string, post> posts_; // by node name
  struct {
    std::int64_t scheduled = 0;
    std::int64_t serving = 0;
    std::int64_t down = 0;
    std::int64_t updated = 0;
  } others_; // nodes that are not among the posts
  std::set<std::string, std::less<>>
    current_;                       // hashes of the revisions that have the set's template
  std::vector<std::string> vacant_; // nodes that get a pod
  std::int64_t desired_ = 0;
  std::int64_t removed_ = 0;
};

} // namespace

control::actions plan(const observed& o) { return planner{o}.run(); }

} // namespace troupe::daemon_set
