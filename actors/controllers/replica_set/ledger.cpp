#include "actors/controllers/replica_set/ledger.hpp"

#include "actors/controllers/replica_set/plan.hpp"
#include "config/api/peek.hpp"
#include "config/base/effort.hpp"

#include <algorithm>

namespace troupe::replica_set {

ledger::ledger(const views::replica_set& set)
    : uid_(set.meta.uid)
    , selector_(set.selector)
    , template_(set.pod_template)
    , labels_(api::peek_strings(template_, {"metadata", "labels"}))
    , deleted_(set.meta.deleted.has_value()) {}

bool ledger::fits(const views::replica_set& set) const {
  return set.meta.uid == uid_ && set.selector == selector_ && set.pod_template == template_
         && set.meta.deleted.has_value() == deleted_;
}

void ledger::count(const views::pod& p, std::int64_t sign) {
  fully_labeled_ += std::ranges::includes(p.meta.labels, labels_) ? sign : 0;
  ready_ += p.ready() ? sign : 0;
  undated_ += p.ready() && !p.ready_since() ? sign : 0;
  if (auto since = p.ready_since(); since && (ready_since_[*since] += sign) == 0)
    ready_since_.erase(*since);
}

void ledger::put(const std::string& name, const pod_ptr& pod) {
  if (auto was = active_.extract(name))
    count(*was.mapped(), -1);
  strays_.erase(name);
  failed_.erase(name);
  unranked_.erase(name);
  const auto* owner = pod ? pod->meta.controller() : nullptr;
  if (owner == nullptr || owner->uid != uid_)
    return;
  if (pod->phase == "Failed")
    failed_.emplace(name, pod);
  if (!deleted_ && !selector_.matches(pod->meta.labels)) {
    strays_.emplace(name, pod);
  } else if (pod->active()) {
    active_.emplace(name, pod);
    count(*pod, 1);
    if (!ranked_.empty())
      unranked_.insert(name);
  }
}

std::set<std::string> ledger::candidates(std::size_t count, observed& o,
                                         const std::function<node_counts()>& related) {
  constexpr duration ranking_lasts = 5min;
  std::set<std::string> out;
  auto take = [&] {
    while (!ranked_.empty() && !active_.contains(ranked_.front()))
      ranked_.pop_front();
    out = unranked_;
    const auto enough = unranked_.size() + count;
    for (auto at = ranked_.begin(); at != ranked_.end() && out.size() < enough; ++at)
      if (active_.contains(*at))
        out.insert(*at);
    return out.size() == enough;
  };
  if (unranked_.size() * unranked_.size() > active_.size()
      || std::chrono::abs(o.now - ranked_at_) > ranking_lasts || !take()) {
    std::vector<const views::pod*> all;
    for (const auto& [name, pod] : active_)
      all.push_back(pod.get());
    effort::visited(all.size());
    ranked_on_ = related();
    if (ranked_on_.empty())
      for (const auto* p : all)
        ++ranked_on_[p->node];
    all = by_worth(all, o.now, ranked_on_, true);
    all.resize(std::min(all.size(), std::max(count, all.size() / 8)));
    ranked_.clear();
    for (const auto* p : all)
      ranked_.push_back(p->meta.name);
    unranked_.clear();
    ranked_at_ = o.now;
    take();
  }
  auto note_node = [&](const views::pod& p) { o.on_nodes[p.node] = ranked_on_[p.node]; };
  for (const auto& name : out)
    note_node(*active_.at(name));
  for (const auto& orphan : o.pods)
    note_node(*orphan);
  return out;
}

void ledger::show(observed& o, const std::function<node_counts()>& related) {
  auto adopted = std::ranges::count_if(o.pods, &views::pod::active);
  auto surplus = std::ssize(active_) + adopted - o.set.replicas;
  auto listed = strays_;
  if (surplus < 0)
    listed.insert(failed_.begin(), failed_.end()); // they decide the pause before the next ones
  if (surplus > 0 && !deleted_ && active_.size() <= always_ranked) {
    listed.insert(active_.begin(), active_.end());
    o.on_nodes = related();
  } else if (surplus > 0 && !deleted_) {
    for (const auto& name :
         candidates(static_cast<std::size_t>(std::min(surplus, burst)), o, related))
      listed.emplace(name, active_.at(name));
  }
  effort::visited(listed.size());

  // The plan counts those that are listed, so they are left out of the sums.
  auto count_listed = [&](std::int64_t sign) {
    std::int64_t those = 0;
    for (const auto& [name, pod] : listed)
      if (active_.contains(name)) {
        count(*pod, sign);
        ++those;
      }
    return those;
  };
  auto& rest = o.rest;
  rest.replicas = std::ssize(active_) - count_listed(-1);
  rest.fully_labeled = fully_labeled_;
  rest.ready = rest.available = ready_;
  if (const std::chrono::seconds wait{o.set.min_ready_seconds}; wait != 0s) {
    rest.available -= undated_;
    for (auto at = ready_since_.rbegin(); at != ready_since_.rend() && at->first + wait > o.now;
         ++at) {
      rest.available -= at->second;
      rest.next_available = at->first + wait;
    }
  }
  count_listed(1);

  auto orphans = std::exchange(o.pods, {});
  for (auto& [name, pod] : listed)
    o.pods.push_back(std::move(pod));
  o.pods.insert(o.pods.end(), orphans.begin(), orphans.end());
}

} // namespace troupe::replica_set
