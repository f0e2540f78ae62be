#include "actors/controllers/custom_kinds/plan.hpp"
#include "actors/controllers/disruption/keepers.hpp"
#include "actors/controllers/disruption/plan.hpp"
#include "actors/controllers/disruption/spared.hpp"
#include "actors/controllers/registrations.hpp"

namespace troupe::control {
namespace {

using disruption::budgets;
using views::disruption_budget;

/// The budgets of a namespace that `meant` is true of.
template <class F> void budgets_in(const cache& c, const std::string& ns, F meant, keys& due) {
  for (const auto& o : c.in(budgets, ns))
    if (auto b = c.shared_view<disruption_budget>(budgets, o); b && meant(*b))
      due.insert(key_of(o->meta));
}

void concerns_budget(const cache& c, const resource& of, const api::object_ptr& now,
                     const api::object_ptr& before, keys& due) {
  const auto& meta = (now ? now : before)->meta;
  if (of == budgets) {
    due.insert(key_of(meta));
  } else if (of == of::pods) {
    auto selects = [&](const disruption_budget& b) {
      return (now && b.selector.matches(now->meta.labels))
             || (before && b.selector.matches(before->meta.labels));
    };
    budgets_in(c, meta.ns, selects, due);
  } else if (!now || !before || now->meta.generation != before->meta.generation) {
    budgets_in(c, meta.ns, disruption::needs_scale, due); // a status says nothing of the scale
  }
}

std::vector<views::pod> selected(const cache& c, const std::string& ns,
                                 const api::label_selector& by) {
  std::vector<views::pod> out;
  for (const auto& o : c.in(of::pods, ns))
    if (by.matches(o->meta.labels))
      if (auto pod = c.view<views::pod>(of::pods, o))
        out.push_back(std::move(*pod));
  return out;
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
  out.concerns = concerns_budget;
  auto known = std::make_shared<disruption::keepers>(with.catalog);
  out.plan = [known](const cache& c, const std::string& key, const moment& m) -> actions {
    auto [ns, name] = parts_of(key);
    auto budget = c.view<disruption_budget>(budgets, c.get(budgets, ns, name));
    if (!budget) {
      known->forget(key);
      return {};
    }
    disruption::observed o{.now = m.now, .budget = std::move(*budget)};
    o.pods = selected(c, ns, o.budget.selector);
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
