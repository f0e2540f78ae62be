#include "actors/controllers/disruption/ledger.hpp"

#include "config/base/effort.hpp"

namespace troupe::disruption {
namespace {

std::int64_t health_of(const views::pod& p) { return !p.meta.deleted && p.ready() ? 1 : 0; }

std::string controller_uid(const views::pod& p) {
  const auto* owner = p.meta.controller();
  return owner != nullptr ? owner->uid : std::string{};
}

} // namespace

void ledger::put(const std::string& name, const pod_ptr& pod) {
  if (auto was = pods_.extract(name)) {
    healthy_ -= health_of(*was.mapped());
    auto siblings = by_owner_.find(controller_uid(*was.mapped()));
    siblings->second.erase(name);
    if (siblings->second.empty())
      by_owner_.erase(siblings);
  }
  if (!pod || !selector_.matches(pod->meta.labels))
    return;
  pods_.emplace(name, pod);
  healthy_ += health_of(*pod);
  by_owner_[controller_uid(*pod)].insert(name);
}

void ledger::show(observed& o) const {
  std::set<std::string> listed;
  for (const auto& [uid, names] : by_owner_)
    listed.insert(*names.begin());
  for (const auto& [name, since] : o.budget.status.disrupted)
    if (pods_.contains(name))
      listed.insert(name);
  effort::visited(listed.size());
  o.other_pods = std::ssize(pods_) - std::ssize(listed);
  o.other_healthy = healthy_;
  for (const auto& name : listed) {
    o.pods.push_back(*pods_.at(name));
    o.other_healthy -= health_of(o.pods.back());
  }
}

} // namespace troupe::disruption
