#include "actors/controllers/pod_gc/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/volume_protection/plan.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/node.hpp"
#include "config/settings/master.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

bool is_off(const views::node& n) {
  const auto* ready = views::find(n.conditions, "Ready");
  return (ready == nullptr || ready->status != "True")
         && std::any_of(n.taints.begin(), n.taints.end(),
                        [](const auto& t) { return t.key == pod_gc::out_of_service; });
}

/// Volumes ("" and names of PersistentVolumes) that pods on a node hold: those that stay there.
std::set<std::string> held_volumes(const cache& c, const std::string& node) {
  using namespace volume_protection;
  std::set<std::string> out;
  for (const auto& o : c.pods_on(node))
    if (auto p = c.shared_view<views::pod>(of::pods, o); p && p->active())
      for (const auto& claim : claims_of(*o))
        if (auto found = c.get(claims, o->meta.ns, claim))
          out.insert(api::peek_text(*found->body, {"spec", "volumeName"}));
  return out;
}

/// What is attached to nodes that are off: nobody there will ever detach it.
void add_attached(const cache& c, pod_gc::observed& to) {
  std::map<std::string, std::set<std::string>> held;
  for (const auto& node : to.off_nodes)
    held.emplace(node, held_volumes(c, node));
  for (const auto& a : c.all(pod_gc::attachments)) {
    auto on = held.find(api::peek_text(*a->body, {"spec", "nodeName"}));
    if (on != held.end())
      to.attached.push_back({.meta = a->meta,
                             .used = on->second.contains(api::peek_text(
                               *a->body, {"spec", "source", "persistentVolumeName"}))});
  }
}

/// A StatefulSet waits for the pods of a node that is off: they do not wait for the next round.
void hurry_if_off(const cache& c, const resource& of, const api::object_ptr& now,
                  const api::object_ptr&, keys& due) {
  auto node = of == of::nodes ? now : nullptr;
  if (of == of::pods && now && now->meta.deleted)
    node = c.get(of::nodes, "", api::peek_text(*now->body, {"spec", "nodeName"}));
  if (auto seen = c.shared_view<views::node>(of::nodes, node); seen && is_off(*seen))
    due.insert("pods");
}

} // namespace

registration pod_gc_controller(const dependencies& with) {
  registration out;
  out.name = "pod-gc";
  out.component = "pod-garbage-collector";
  out.reads = {of::pods, of::nodes, volume_protection::claims, pod_gc::attachments};
  out.concerns = hurry_if_off;
  out.every = pod_gc::period;
  out.tick = [](const cache&, instant, keys& due) { due.insert("pods"); };
  auto missing = std::make_shared<pod_gc::absence>();
  out.plan = [=, threshold = std::int64_t{with.settings->terminated_pods}](
               const cache& c, const std::string&, const moment& m) -> actions {
    pod_gc::observed o{.now = m.now, .pods = {}, .threshold = threshold};
    std::set<std::string> named;
    for (auto& p : c.views<views::pod>(of::pods, c.all(of::pods))) {
      if (!p.node.empty())
        named.insert(p.node);
      o.pods.push_back(std::move(p));
    }
    std::set<std::string> there;
    for (const auto& n : c.all(of::nodes)) {
      there.insert(n->meta.name);
      if (auto node = c.shared_view<views::node>(of::nodes, n); node && is_off(*node))
        o.off_nodes.insert(n->meta.name);
    }
    o.gone_nodes = missing->look(named, there, m.steady);
    if (!o.off_nodes.empty())
      add_attached(c, o);
    return pod_gc::plan(o);
  };
  return out;
}

} // namespace troupe::control
