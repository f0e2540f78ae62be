#include "actors/controllers/registrations.hpp"
#include "actors/controllers/stateful_set/plan.hpp"
#include "actors/controllers/workload/observe.hpp"

namespace troupe::stateful_set {
namespace {

using workload::stateful_sets;

std::map<std::string, api::object_ptr> claims_of(const control::cache& c, const view& set) {
  std::map<std::string, api::object_ptr> out;
  if (!set.claims.empty())
    for (const auto& claim : c.in(workload::claims.of, set.meta.ns))
      if (set.ordinal_of_claim(claim->meta.name))
        out.emplace(claim->meta.name, claim);
  return out;
}

void claim_changed(const control::cache& c, const api::metadata& claim, control::keys& due) {
  for (const auto& set :
       workload::views_of<view>(c, stateful_sets.of, c.in(stateful_sets.of, claim.ns)))
    if (set->ordinal_of_claim(claim.name))
      due.insert(control::key_of(set->meta));
}

/// Whosever it was, a set may have waited for its name.
void pod_went(const control::cache& c, const api::object& pod, workload::relapses& ended,
              control::keys& due) {
  auto set =
    c.get(stateful_sets.of, pod.meta.ns, pod.meta.name.substr(0, pod.meta.name.rfind('-')));
  if (!set)
    return;
  due.insert(control::key_of(set->meta));
  if (auto last = views::pod::from(pod); last && last->ended() && !pod.meta.deleted)
    ended.note(pod.meta.name, pod.meta);
}

} // namespace
} // namespace troupe::stateful_set

namespace troupe::control {

registration stateful_set_controller(const dependencies&) {
  using stateful_set::view;
  auto ended = std::make_shared<workload::relapses>();
  registration out;
  out.name = "statefulset";
  out.component = "statefulset-controller";
  out.reads = {workload::stateful_sets.of, of::pods, workload::revisions.of, workload::claims.of};
  out.concerns = [ended](const cache& c, const resource& of, const api::object_ptr& now,
                         const api::object_ptr& before, keys& due) {
    if (of == workload::claims.of)
      return stateful_set::claim_changed(c, (now ? now : before)->meta, due);
    if (of == of::pods && !now)
      stateful_set::pod_went(c, *before, *ended, due);
    for (const auto& o : {now, before})
      workload::add_concerned<view>(c, workload::stateful_sets, of, o, due);
  };
  out.plan = [ended](const cache& c, const std::string& key, const moment& m) -> actions {
    auto set = workload::view_at<view>(c, workload::stateful_sets, key);
    if (!set)
      return {};
    return stateful_set::plan({.now = m.now,
                               .set = *set,
                               .pods = workload::children_of<views::pod>(c, workload::pods, *set),
                               .revisions = workload::history_of(c, *set),
                               .claims = stateful_set::claims_of(c, *set),
                               .ended = *ended,
                               .trouble = m.trouble});
  };
  out.pause = [](const cache& c, const std::string& key, const actions&) {
    auto set = workload::view_at<view>(c, workload::stateful_sets, key);
    return workload::pause_for(set ? c.owned(of::pods, set->meta.ns, set->meta.uid).size() : 0);
  };
  out.counts = workload::selected_pods<view>(workload::stateful_sets);
  return out;
}

} // namespace troupe::control
