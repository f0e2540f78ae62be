#include "actors/controllers/daemon_set/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/workload/observe.hpp"
#include "config/api/peek.hpp"

namespace troupe::daemon_set {
namespace {

/// Of a node only labels and taints matter, not the reports of its kubelet.
void node_changed(const control::cache& c, const api::object_ptr& now,
                  const api::object_ptr& before, control::keys& due) {
  auto taints = [](const api::object& node) {
    return api::peek_raw(*node.body, {"spec", "taints"});
  };
  if (now && before && now->meta.labels == before->meta.labels && taints(*now) == taints(*before))
    return;
  for (const auto& set : c.all(workload::daemon_sets.of))
    due.insert(control::key_of(set->meta));
}

void pod_went(const api::object& pod, workload::relapses& ended) {
  const auto* owner = pod.meta.controller();
  if (owner == nullptr || owner->kind != workload::daemon_sets.name || pod.meta.deleted)
    return;
  if (auto last = daemon::from(pod); last && last->ended())
    ended.note(last->target, pod.meta);
}

} // namespace
} // namespace troupe::daemon_set

namespace troupe::control {

registration daemon_set_controller(const dependencies&) {
  using daemon_set::view;
  auto ended = std::make_shared<workload::relapses>();
  registration out;
  out.name = "daemonset";
  out.component = "daemonset-controller";
  out.reads = {workload::daemon_sets.of, of::pods, workload::revisions.of, of::nodes};
  out.concerns = [ended](const cache& c, const resource& of, const api::object_ptr& now,
                         const api::object_ptr& before, keys& due) {
    if (of == of::nodes)
      return daemon_set::node_changed(c, now, before, due);
    if (of == of::pods && !now)
      daemon_set::pod_went(*before, *ended);
    for (const auto& o : {now, before})
      workload::add_concerned<view>(c, workload::daemon_sets, of, o, due);
  };
  out.plan = [ended](const cache& c, const std::string& key, const moment& m) -> actions {
    auto set = workload::view_at<view>(c, workload::daemon_sets, key);
    if (!set)
      return {};
    return daemon_set::plan(
      {.now = m.now,
       .seed = m.seed,
       .set = *set,
       .pods = workload::children_of<daemon_set::daemon>(c, workload::pods, *set),
       .nodes = workload::views_of<views::node>(c, of::nodes, c.all(of::nodes)),
       .revisions = workload::history_of(c, *set),
       .ended = *ended,
       .trouble = m.trouble});
  };
  out.counts = workload::selected_pods<view>(workload::daemon_sets);
  return out;
}

} // namespace troupe::control
