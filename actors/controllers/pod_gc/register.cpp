#include "actors/controllers/pod_gc/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/volume_protection/plan.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/node.hpp"
#include "config/settings/master.hpp"

#include <algorithm>
#include <unordered_set>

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

/// The few pods and nodes that a round has to look at.
class gc_books {
public:
  explicit gc_books(std::int64_t threshold) : threshold_(threshold) {}

  void concerns(const cache& c, const resource& of, const api::object_ptr& now,
                const api::object_ptr& before, keys& due) {
    const auto& meta = (now ? now : before)->meta;
    std::string node;
    if (of == of::nodes) {
      node = meta.name;
      auto seen = c.shared_view<views::node>(of, now);
      mark(off_, node, seen && is_off(*seen));
      mark(absent_, node, !now);
      now ? (void)nodes_.insert(node) : (void)nodes_.erase(node);
    } else if (of == of::pods) {
      auto phase = now && !meta.deleted ? api::peek_text(*now->body, {"status", "phase"}) : "";
      auto on = now ? api::peek_text(*now->body, {"spec", "nodeName"}) : "";
      const auto key = key_of(meta);
      mark(ended_, key, phase == "Succeeded" || phase == "Failed");
      mark(never_bound_, key, now && meta.deleted && on.empty());
      if (!on.empty() && !nodes_.contains(on))
        absent_.insert(on);
      node = meta.deleted ? on : "";
    }
    // A StatefulSet waits for the pods of a node that is off: they do not wait for the next round.
    if (off_.contains(node))
      due.insert("pods");
  }

  actions plan(const cache& c, const moment& m) {
    std::erase_if(absent_, [&](const auto& node) { return c.pods_on(node).empty(); });
    pod_gc::observed o{.now = m.now,
                       .pods = {},
                       .gone_nodes = missing_.look(absent_, {}, m.steady),
                       .threshold = threshold_,
                       .off_nodes = off_};
    auto listed = never_bound_;
    if (threshold_ > 0 && std::ssize(ended_) > threshold_)
      listed.insert(ended_.begin(), ended_.end());
    for (const auto* nodes : {&o.gone_nodes, &o.off_nodes})
      for (const auto& node : *nodes)
        for (const auto& pod : c.pods_on(node))
          listed.insert(key_of(pod->meta));
    for (const auto& key : listed) {
      auto [ns, name] = parts_of(key);
      if (auto pod = c.view<views::pod>(of::pods, c.get(of::pods, ns, name)))
        o.pods.push_back(std::move(*pod));
    }
    if (!o.off_nodes.empty())
      add_attached(c, o);
    return pod_gc::plan(o);
  }

private:
  static void mark(std::set<std::string>& in, const std::string& name, bool is) {
    is ? (void)in.insert(name) : (void)in.erase(name);
  }

  std::int64_t threshold_;
  std::set<std::string> ended_;       // keys of pods
  std::set<std::string> never_bound_; // keys of pods that are being deleted
  std::unordered_set<std::string> nodes_;
  std::set<std::string> off_;
  std::set<std::string> absent_; // nodes that do not exist, and that pods may name
  pod_gc::absence missing_;
};

} // namespace

registration pod_gc_controller(const dependencies& with) {
  auto books = std::make_shared<gc_books>(with.settings->terminated_pods);
  registration out;
  out.name = "pod-gc";
  out.component = "pod-garbage-collector";
  out.reads = {of::pods, of::nodes, volume_protection::claims, pod_gc::attachments};
  out.concerns = std::bind_front(&gc_books::concerns, books);
  out.every = pod_gc::period;
  out.tick = [](const cache&, instant, keys& due) { due.insert("pods"); };
  out.plan = [books](const cache& c, const std::string&, const moment& m) {
    return books->plan(c, m);
  };
  return out;
}

} // namespace troupe::control
