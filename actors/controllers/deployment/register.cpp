#include "actors/controllers/deployment/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/pod.hpp"

namespace troupe::control {
namespace {

void deployments_of(const cache& c, const api::object& set, keys& out) {
  if (const auto* owner = set.meta.controller()) {
    if (owner->kind == "Deployment")
      out.insert(key_of(set.meta.ns, owner->name));
    return;
  }
  c.add_selecting(of::deployments, cache::selector_of<views::deployment>, set.meta, out);
}

/// Pods matter only to Recreate, and only when one is over.
void deployment_of_pod(const cache& c, const api::object_ptr& now, const api::object& before,
                       keys& out) {
  const auto* owner = before.meta.controller();
  if (owner == nullptr || owner->kind != "ReplicaSet")
    return;
  if (now) {
    auto phase = api::peek_text(*now->body, {"status", "phase"});
    if (phase != "Succeeded" && phase != "Failed")
      return;
  }
  if (auto set = c.get(of::replica_sets, before.meta.ns, owner->name))
    deployments_of(c, *set, out);
}

std::map<std::string, std::int64_t> running_pods(const cache& c,
                                                 const std::vector<views::replica_set>& sets) {
  std::map<std::string, std::int64_t> out;
  for (const auto& s : sets)
    for (const auto& p : c.owned_views<views::pod>(of::pods, s.meta.ns, s.meta.uid))
      out[s.meta.uid] += p->ended() ? 0 : 1;
  return out;
}

actions plan(const cache& c, const std::string& key, const moment& m) {
  auto [ns, name] = parts_of(key);
  auto d = c.view<views::deployment>(of::deployments, c.get(of::deployments, ns, name));
  if (!d)
    return {};
  auto sets =
    c.views<views::replica_set>(of::replica_sets, c.owned(of::replica_sets, ns, d->meta.uid));
  for (const auto& o : c.orphans(of::replica_sets, ns, d->selector))
    if (auto s = c.view<views::replica_set>(of::replica_sets, o))
      sets.push_back(std::move(*s));
  auto running = d->recreate ? running_pods(c, sets) : std::map<std::string, std::int64_t>{};
  return deployment::plan({.now = m.now,
                           .deployment = std::move(*d),
                           .sets = std::move(sets),
                           .running_pods = std::move(running),
                           .trouble = m.trouble});
}

} // namespace

registration deployment_controller(const dependencies&) {
  registration out;
  out.name = "deployment";
  out.component = "deployment-controller";
  out.reads = {of::deployments, of::replica_sets, of::pods};
  auto recreating = std::make_shared<keys>(); // Deployments with that strategy
  out.concerns = [recreating](const cache& c, const resource& of, const api::object_ptr& now,
                              const api::object_ptr& before, keys& due) {
    if (of == of::pods) {
      keys owners;
      if (before && !recreating->empty())
        deployment_of_pod(c, now, *before, owners);
      for (const auto& key : owners)
        if (recreating->contains(key))
          due.insert(key);
      return;
    }
    if (of == of::deployments) {
      auto key = key_of((now ? now : before)->meta);
      if (now && api::peek_text(*now->body, {"spec", "strategy", "type"}) == "Recreate")
        recreating->insert(std::move(key));
      else
        recreating->erase(key);
    }
    for (const auto& o : {now, before})
      if (o && of == of::deployments)
        due.insert(key_of(o->meta));
      else if (o)
        deployments_of(c, *o, due);
  };
  out.plan = plan;
  return out;
}

} // namespace troupe::control
