#include "actors/controllers/daemon_set/ledger.hpp"
#include "actors/controllers/daemon_set/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/ledgers.hpp"
#include "actors/controllers/workload/observe.hpp"
#include "config/api/peek.hpp"

namespace troupe::daemon_set {
namespace {

/// Of a node only labels and taints matter, not the reports of its kubelet.
void node_changed(const control::cache& c, const api::object_ptr& now,
                  const api::object_ptr& before, control::ledgers<ledger>& sorted,
                  control::keys& due) {
  auto taints = [](const api::object& node) {
    return api::peek_raw(*node.body, {"spec", "taints"});
  };
  if (now && before && now->meta.labels == before->meta.labels && taints(*now) == taints(*before))
    return;
  for (const auto& set : c.all(workload::daemon_sets.of))
    sorted.note(*due.insert(control::key_of(set->meta)).first, control::of::nodes,
                (now ? now : before)->meta.name);
}

ledger& ledger_of(control::ledgers<ledger>& all, const control::cache& c, const std::string& key,
                  const std::shared_ptr<const view>& set) {
  namespace of = control::of;
  auto members = [&](const auto& add) {
    add(of::nodes, c.all(of::nodes));
    add(of::pods, c.owned(of::pods, set->meta.ns, set->meta.uid));
  };
  return all.of(key, set, members, [&](ledger& to, const auto& kind, const std::string& name) {
    if (kind == of::nodes)
      to.put_node(name, c.shared_view<views::node>(kind, c.get(kind, {}, name)).get());
    else
      to.put_pod(name, c.shared_view<daemon>(kind, c.get(kind, set->meta.ns, name)));
  });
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
  auto sorted = std::make_shared<ledgers<daemon_set::ledger>>();
  out.concerns = [ended, sorted](const cache& c, const resource& of, const api::object_ptr& now,
                                 const api::object_ptr& before, keys& due) {
    if (of == of::nodes)
      return daemon_set::node_changed(c, now, before, *sorted, due);
    if (of == of::pods && !now)
      daemon_set::pod_went(*before, *ended);
    for (const auto& o : {now, before}) {
      workload::add_concerned<view>(c, workload::daemon_sets, of, o, due);
      if (const auto* owner = o && of == of::pods ? o->meta.controller() : nullptr;
          owner != nullptr && owner->kind == workload::daemon_sets.name)
        sorted->note(key_of(o->meta.ns, owner->name), of, o->meta.name);
    }
  };
  out.plan = [ended, sorted](const cache& c, const std::string& key, const moment& m) -> actions {
    auto set = workload::view_at<view>(c, workload::daemon_sets, key);
    if (!set) {
      sorted->forget(key);
      return {};
    }
    auto& nodes = daemon_set::ledger_of(*sorted, c, key, set);
    nodes.sort(m.now);
    return daemon_set::plan(
      {.now = m.now,
       .seed = m.seed,
       .set = *set,
       .pods = workload::orphans_for<daemon_set::daemon>(c, workload::pods, *set),
       .nodes = {},
       .revisions = workload::history_of(c, *set),
       .ended = *ended,
       .trouble = m.trouble,
       .sorted = &nodes});
  };
  out.counts = workload::selected_pods<view>(workload::daemon_sets);
  return out;
}

} // namespace troupe::control
