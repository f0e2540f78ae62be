#include "actors/controllers/daemon_set/ledger.hpp"

#include "config/base/effort.hpp"

namespace troupe::daemon_set {

bool ledger::fits(const std::shared_ptr<const view>& set) const {
  return set->meta.uid == set_->meta.uid && set->pod_template == set_->pod_template
         && set->selector == set_->selector && set->min_ready_seconds == set_->min_ready_seconds;
}

ledger::place& ledger::reopen(const std::string& node) {
  auto& e = places_[node];
  if (e.in) {
    auto others = bunches_.find(*e.in);
    others->second.erase(node);
    if (others->second.empty())
      bunches_.erase(others);
    e.in.reset();
  }
  open_.insert(node);
  return e.here;
}

void ledger::put_pod(const std::string& name, const pod_ptr& pod) {
  if (auto was = targets_.extract(name))
    reopen(was.mapped()).pods.erase(name);
  const auto* owner = pod ? pod->meta.controller() : nullptr;
  if (owner == nullptr || owner->uid != set_->meta.uid)
    return;
  targets_.emplace(name, pod->target);
  reopen(pod->target).pods.emplace(name, pod);
}

void ledger::put_node(const std::string& name, const views::node* node) {
  auto& here = reopen(name);
  here.exists = node != nullptr;
  here.fits = node != nullptr ? set_->fit_of(*node) : fit::none;
}

std::optional<ledger::bunch> ledger::bunch_of(const place& p, instant now) const {
  if (p.fits != fit::belongs || p.pods.size() > 1)
    return std::nullopt;
  if (p.pods.empty())
    return bunch{state::vacant, {}};
  const auto& pod = *p.pods.begin()->second;
  if (pod.ended() || !set_->selector.matches(pod.meta.labels))
    return std::nullopt;
  const std::string hash{workload::entry(pod.meta.labels, workload::revision_label)};
  if (pod.meta.deleted)
    return bunch{state::leaving, hash};
  if (!pod.ready())
    return bunch{state::starting, hash};
  if (pod.available(set_->min_ready_seconds, now))
    return bunch{state::serving, hash};
  return std::nullopt; // time will change it
}

void ledger::sort(instant now) {
  effort::visited(open_.size());
  std::erase_if(open_, [&](const std::string& node) {
    auto& e = places_.at(node);
    if (e.here.pods.empty() && e.here.fits != fit::belongs) {
      if (!e.here.exists)
        places_.erase(node);
      return true;
    }
    e.in = bunch_of(e.here, now);
    if (e.in)
      bunches_[*e.in].insert(node);
    return e.in.has_value();
  });
}

} // namespace troupe::daemon_set
