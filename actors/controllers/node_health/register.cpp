#include "actors/controllers/node_health/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/api/views/lease.hpp"
#include "config/settings/master.hpp"

#include <algorithm>

namespace troupe::node_health {
namespace {

namespace of = control::of;
using control::cache;
using control::keys;

constexpr const char* lease_namespace = "kube-node-lease";

struct memory {
  heartbeats heard;
  zones rates;
};

bool is_ready(const views::node& n) {
  const auto* c = views::find(n.conditions, "Ready");
  return c != nullptr && c->status == "True";
}

/// What of a node's change calls for a look; a mere heartbeat does not.
bool differs(const views::node& a, const views::node& b) {
  auto plain = [](const views::node& n) {
    std::map<std::string, std::string> out;
    for (const auto& c : n.conditions)
      out[c.type] = c.status;
    return out;
  };
  return a.unschedulable != b.unschedulable || a.taints != b.taints || plain(a) != plain(b);
}

void concerns(const cache& c, const control::resource& of, const api::object_ptr& now,
              const api::object_ptr& before, keys& due) {
  if (of != of::nodes || !now)
    return;
  auto fresh = c.view<views::node>(of, now);
  auto old = before ? views::node::from(*before) : result<views::node>{failure{}};
  if (fresh && (!old || differs(*old, *fresh)))
    due.insert(now->meta.name);
}

/// Every period: who has been heard of, who has not, and how the whole is.
void look_round(memory& m, const health_settings& limits, const cache& c, instant now, keys& due) {
  std::map<std::string, zones::count> all;
  for (const auto& o : c.all(of::nodes)) {
    auto n = c.shared_view<views::node>(of::nodes, o);
    if (!n)
      continue;
    const auto& name = o->meta.name;
    if (auto l = c.view<views::lease>(of::leases, c.get(of::leases, lease_namespace, name)))
      m.heard.lease(name, l->renewed, now);
    if (const auto* condition = views::find(n->conditions, "Ready"))
      m.heard.status(name, condition->updated, now);
    bool good = is_ready(*n);
    auto& zone = all[zone_of(o->meta.labels)];
    ++(good ? zone.ready : zone.lost);
    if (!good || now - m.heard.last(name, now) > limits.grace)
      due.insert(name);
  }
  m.rates.set(all);
}

} // namespace
} // namespace troupe::node_health

namespace troupe::control {
using namespace node_health;

registration node_health_controller(const dependencies& with) {
  health_settings limits{.period = with.settings->node_monitor_period,
                         .grace = with.settings->node_monitor_grace};
  control::registration out;
  out.name = "node-lifecycle";
  out.component = "node-controller";
  out.reads = {of::nodes, of::leases, of::pods};
  out.concerns = concerns;
  auto m = std::make_shared<memory>();
  out.every = limits.period;
  out.tick = [=](const cache& c, instant now, keys& due) { look_round(*m, limits, c, now, due); };
  out.plan = [=](const cache& c, const std::string& name,
                 const control::moment& at) -> control::actions {
    auto object = c.get(of::nodes, "", name);
    auto n = c.view<views::node>(of::nodes, object);
    if (!n) {
      m->heard.drop(name);
      return {};
    }
    node_observed o{.now = at.now,
                    .node = std::move(*n),
                    .silent_for = at.steady - m->heard.last(name, at.steady),
                    .pods = {},
                    .may_evict = true,
                    .limits = limits};
    if (is_ready(o.node) && o.silent_for <= limits.grace)
      return plan_node(o);
    o.pods = c.views<views::pod>(of::pods, c.pods_on(name));
    bool out_already = std::any_of(o.node.taints.begin(), o.node.taints.end(), [](const auto& t) {
      return t.effect == "NoExecute" && t.key.starts_with("node.kubernetes.io/");
    });
    bool spoke = views::find(o.node.conditions, "Ready") != nullptr && !is_ready(o.node);
    o.may_evict = out_already || !spoke || m->rates.take(zone_of(o.node.meta.labels), at.steady);
    return plan_node(o);
  };
  return out;
}

} // namespace troupe::control
