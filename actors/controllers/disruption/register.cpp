#include "actors/controllers/custom_kinds/plan.hpp"
#include "actors/controllers/disruption/keepers.hpp"
#include "actors/controllers/disruption/ledger.hpp"
#include "actors/controllers/disruption/plan.hpp"
#include "actors/controllers/disruption/spared.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/ledgers.hpp"

namespace troupe::control {
namespace {

using disruption::budgets;
using views::disruption_budget;

using budget_sums = ledgers<disruption::ledger>;

void concerns_budget(budget_sums& sums, const cache& c, const resource& of,
                     const api::object_ptr& now, const api::object_ptr& before, keys& due) {
  const auto& meta = (now ? now : before)->meta;
  if (of == budgets) {
    due.insert(key_of(meta));
  } else if (of == of::pods) {
    keys selecting;
    for (const auto& pod : {now, before})
      if (pod)
        c.add_selecting(budgets, cache::selector_of<disruption_budget>, pod->meta, selecting);
    for (const auto& key : selecting)
      sums.note(key, of, meta.name);
    due.merge(selecting);
  } else if (!now || !before || now->meta.generation != before->meta.generation) {
    for (const auto& o : c.in(budgets, meta.ns)) // a status says nothing of the scale
      if (auto b = c.shared_view<disruption_budget>(budgets, o); b && disruption::needs_scale(*b))
        due.insert(key_of(o->meta));
  }
}

} // namespace

registration disruption_controller(const dependencies& with) {
  registration out;
  out.name = "disruption";
  out.component = "disruption-controller";
  out.reads = {budgets,
               of::pods,
               of::deployments,
               of::replica_sets,
               of::replication_controllers,
               disruption::stateful_sets,
               custom_kinds::definitions};
  auto sums = std::make_shared<budget_sums>();
  out.concerns = [sums](const cache& c, const resource& of, const api::object_ptr& now,
                        const api::object_ptr& before, keys& due) {
    if (of == budgets) // a pod's change is not noted under a selector that does not match it
      if (auto is = cache::selector_of<disruption_budget>(c, of, now);
          before && is != cache::selector_of<disruption_budget>(c, of, before))
        sums->forget(key_of(before->meta));
    concerns_budget(*sums, c, of, now, before, due);
  };
  auto known = std::make_shared<disruption::keepers>(with.catalog);
  out.plan = [known, sums](const cache& c, const std::string& key, const moment& m) -> actions {
    auto place = parts_of(key);
    const auto& ns = place.first;
    auto budget = c.view<disruption_budget>(budgets, c.get(budgets, ns, place.second));
    if (!budget) {
      known->forget(key);
      return {};
    }
    disruption::observed o{.now = m.now, .budget = std::move(*budget)};
    auto members = [&](const auto& add) {
      add(of::pods, c.selected(of::pods, ns, o.budget.selector));
    };
    auto enter = [&](disruption::ledger& to, const resource& of, const std::string& pod) {
      to.put(pod, c.shared_view<views::pod>(of, c.get(of, ns, pod)));
    };
    sums->of(key, o.budget, members, enter).show(o);
    if (disruption::needs_scale(o.budget)) {
      auto keepers = known->of(c, key, o.pods);
      if (!keepers)
        return {}; // planned again when it was told
      o.keepers = std::move(*keepers);
    }
    return disruption::plan(o);
  };
  out.questions = [known] { return known->questions(); };
  out.answered = [known](const registration::question& q, const registration::reply& r, keys& due) {
    known->answered(q, r);
    due.insert(q.about);
  };
  return out;
}

registration spared_pods_controller(const dependencies&) {
  registration out;
  out.name = "spared-pods";
  out.component = "disruption-controller";
  out.reads = {of::pods};
  out.concerns = [](const cache& c, const resource&, const api::object_ptr& now,
                    const api::object_ptr&, keys& due) {
    if (!now || now->body->find("DisruptionTarget") == std::string::npos)
      return; // nearly all pods: no view is made or kept of them
    auto pod = c.view<views::pod>(of::pods, now);
    if (pod && disruption::may_be_spared(*pod))
      due.insert(key_of(now->meta));
  };
  out.plan = [](const cache& c, const std::string& key, const moment& m) -> actions {
    auto [ns, name] = parts_of(key);
    auto pod = c.view<views::pod>(of::pods, c.get(of::pods, ns, name));
    return pod ? disruption::plan_spared(*pod, m.now) : actions{};
  };
  return out;
}

} // namespace troupe::control
