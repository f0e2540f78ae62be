#include "actors/controllers/node_health/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/api/views/lease.hpp"
#include "config/base/effort.hpp"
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
  keys changed;                               // nodes, or their leases, since the last look
  std::map<std::string, std::string> zone;    // by node
  keys unready;                               // nodes
  std::map<std::string, zones::count> counts; // by zone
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

void concerns(memory& m, const cache& c, const control::resource& of, const api::object_ptr& now,
              const api::object_ptr& before, keys& due) {
  const auto& meta = (now ? now : before)->meta;
  if (of == of::nodes || (of == of::leases && meta.ns == lease_namespace))
    m.changed.insert(meta.name);
  if (of != of::nodes || !now)
    return;
  auto fresh = c.view<views::node>(of, now);
  auto old = before ? views::node::from(*before) : result<views::node>{failure{}};
  if (fresh && (!old || differs(*old, *fresh)))
    due.insert(now->meta.name);
}

/// Between two looks of a monitor that is not behind.
duration usual_gap(const health_settings& limits) { return 2 * limits.period + 1s; }

void uncount(memory& m, const std::string& name) {
  auto was = m.zone.extract(name);
  if (!was)
    return;
  auto& count = m.counts[was.mapped()];
  --(m.unready.erase(name) > 0 ? count.lost : count.ready);
  if (count.ready + count.lost == 0)
    m.counts.erase(was.mapped());
}

/// Brings the memory of one node up to date with the cache.
void note_node(memory& m, const cache& c, const std::string& name, instant now) {
  effort::visited();
  uncount(m, name);
  auto n = c.shared_view<views::node>(of::nodes, c.get(of::nodes, "", name));
  if (!n)
    return m.heard.drop(name);
  auto l = c.shared_view<views::lease>(of::leases, c.get(of::leases, lease_namespace, name));
  if (l)
    m.heard.lease(name, l->renewed, now);
  const auto* condition = views::find(n->conditions, "Ready");
  m.heard.status(name, condition == nullptr ? std::nullopt : condition->updated, now);
  auto& count = m.counts[m.zone[name] = zone_of(n->meta.labels)];
  ++(is_ready(*n) ? count.ready : count.lost);
  if (!is_ready(*n))
    m.unready.insert(name);
}

/// Every period: who has been heard of, who has not, and how the whole is.
void look_round(memory& m, const health_settings& limits, const cache& c, instant now, keys& due) {
  m.heard.looked(now, usual_gap(limits));
  for (const auto& name : std::exchange(m.changed, {}))
    note_node(m, c, name, now);
  due.insert(m.unready.begin(), m.unready.end());
  for (auto& name : m.heard.silent_since(now - limits.grace))
    due.insert(std::move(name));
  m.rates.set(m.counts);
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
  auto m = std::make_shared<memory>();
  out.concerns = [m](const cache& c, const resource& of, const api::object_ptr& now,
                     const api::object_ptr& before,
                     keys& due) { concerns(*m, c, of, now, before, due); };
  out.every = limits.period;
  out.tick = [=](const cache& c, instant now, keys& due) { look_round(*m, limits, c, now, due); };
  out.plan = [=](const cache& c, const std::string& name,
                 const control::moment& at) -> control::actions {
    m->heard.looked(at.steady, usual_gap(limits));
    note_node(*m, c, name, at.steady);
    auto n = c.view<views::node>(of::nodes, c.get(of::nodes, "", name));
    if (!n)
      return {};
    auto lease = c.get(of::leases, lease_namespace, name);
    auto sign = lease ? exactly(of::leases, lease->meta) : exactly(of::nodes, n->meta);
    node_observed o{.now = at.now,
                    .node = std::move(*n),
                    .silent_for = at.steady - m->heard.last(name, at.steady),
                    .pods = {},
                    .may_evict = true,
                    .limits = limits,
                    .last_sign = std::move(sign)};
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
