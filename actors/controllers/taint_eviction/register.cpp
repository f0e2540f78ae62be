#include "actors/controllers/registrations.hpp"
#include "actors/controllers/taint_eviction/plan.hpp"
#include "config/api/peek.hpp"

namespace troupe::taint_eviction {
namespace {

namespace of = control::of;
using control::cache;
using control::keys;

std::vector<views::taint> evicting(const views::node& n) {
  std::vector<views::taint> out;
  for (const auto& t : n.taints)
    if (t.effect == "NoExecute")
      out.push_back(t);
  return out;
}

std::vector<views::taint> evicting(const cache& c, const api::object_ptr& node) {
  auto n = c.shared_view<views::node>(of::nodes, node);
  return n ? evicting(*n) : std::vector<views::taint>{};
}

std::string node_of(const api::object& pod) {
  return api::peek_text(*pod.body, {"spec", "nodeName"});
}

/// Of the nodes that have any, the taints that evict.
using tainted_nodes = std::map<std::string, std::vector<views::taint>>;

void concerns(tainted_nodes& tainted, const cache& c, const control::resource& of,
              const api::object_ptr& now, const api::object_ptr& before, keys& due) {
  if (of == of::pods) {
    if (now && !tainted.empty() && tainted.contains(node_of(*now)))
      due.insert(control::key_of(now->meta));
    return;
  }
  const auto& node = (now ? now : before)->meta.name;
  auto taints = evicting(c, now);
  if (taints.empty())
    tainted.erase(node);
  else if (std::exchange(tainted[node], taints) != taints)
    for (const auto& o : c.pods_on(node))
      due.insert(control::key_of(o->meta));
}

} // namespace
} // namespace troupe::taint_eviction

namespace troupe::control {
using namespace taint_eviction;

registration taint_eviction_controller(const dependencies&) {
  control::registration out;
  out.name = "taint-eviction";
  out.component = "taint-eviction-controller";
  out.reads = {of::nodes, of::pods};
  out.concerns = [tainted = std::make_shared<tainted_nodes>()](auto&&... change) {
    concerns(*tainted, change...);
  };
  // When a taint that does not say when it was added was first seen.
  auto seen = std::make_shared<std::map<std::string, instant>>();
  out.plan = [=](const cache& c, const std::string& key,
                 const control::moment& m) -> control::actions {
    auto [ns, name] = control::parts_of(key);
    auto p = c.view<views::pod>(of::pods, c.get(of::pods, ns, name));
    auto taints = p ? evicting(c, c.get(of::nodes, "", p->node)) : std::vector<views::taint>{};
    if (taints.empty()) {
      seen->erase(key);
      return {};
    }
    auto since = seen->try_emplace(key, m.now).first->second;
    return plan_eviction(
      {.now = m.now, .taints = std::move(taints), .pod = std::move(*p), .since = since});
  };
  return out;
}

} // namespace troupe::control
