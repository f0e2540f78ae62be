#include "actors/chaos/observers/objects/bindings.hpp"

namespace troupe::chaos::objects {
namespace {

using three = std::array<std::int64_t, 3>;
constexpr std::array<std::string_view, 3> resources{"pods", "cpu", "memory"};
constexpr std::array<std::string_view, 3> units{" pods", "m of CPU", " bytes of memory"};

three load_in(const views::amounts& all) {
  three out{};
  for (std::size_t i = 0; i < out.size(); ++i)
    if (auto found = all.find(resources[i]); found != all.end())
      out[i] = found->second;
  return out;
}

/// Of what the newcomer `asks` for; empty: all fits.
std::string excess(const three& sum, const three& room, const three& asks) {
  for (std::size_t i = 0; i < sum.size(); ++i)
    if (asks[i] > 0 && sum[i] > room[i])
      return std::to_string(sum[i]).append(units[i]) + " of the " + std::to_string(room[i])
             + " that it offers";
  return {};
}

} // namespace

void binding_judge::count(const tenant& t, std::int64_t times) {
  auto& h = houses_[t.node];
  for (std::size_t i = 0; i < t.least.size(); ++i) {
    h.scheduled[i] += t.scheduled ? times * t.least[i] : 0;
    h.running[i] += t.running ? times * t.least[i] : 0;
  }
}

void binding_judge::take_pod(const step& s, const change& c, remarks& to) {
  const auto& o = c.last();
  const auto& p = o.pod();
  const bool is_bound = c.before && c.before->pod().node.empty() && !p.node.empty();
  bindings_ += is_bound ? 1 : 0;
  if (c.before && !is_bound && c.before->pod().node != p.node)
    to.broke(bound_once, s, o,
             "The pod " + o.meta.name + " was bound to " + c.before->pod().node + " and then to "
               + (p.node.empty() ? "no node" : p.node));

  auto old = tenants_.extract(o.meta.uid);
  if (old)
    count(old.mapped(), -1);
  if (!c.after || !o.active() || p.node.empty() || !o.owner(kind::node).empty())
    return;
  tenant t{.node = p.node,
           .least = load_in(p.requests),
           .scheduled = old ? old.mapped().scheduled : s.first || (is_bound && !p.own_scheduler),
           .running = p.stays && p.runs()}; // others may have ended and not said so yet
  t.least[0] = 1;
  for (std::size_t i = 0; old && i < t.least.size(); ++i)
    t.least[i] = std::min(t.least[i], old.mapped().least[i]);
  count(t, 1);
  tenants_.emplace(o.meta.uid, t);

  const auto& h = houses_[p.node];
  if (!s.exact || !h.room)
    return;
  // A scheduler that got no answer to a binding gives the room away again. The node then refuses.
  if (is_bound && t.scheduled)
    if (auto over = excess(h.scheduled, *h.room, t.least); !over.empty())
      to.broke(bound_once, s, o,
               "The pod " + o.meta.name + " was bound to " + p.node + ", which then had " + over,
               {.by = excuse::faults::any, .since = s.at});
  if (t.running && !(old && old.mapped().running) && c.before && c.before->pod().phase == "Pending")
    if (auto over = excess(h.running, *h.room, t.least); !over.empty())
      to.broke(bound_once, s, o,
               "The node " + p.node + " started the pod " + o.meta.name + " and then ran " + over);
}

void binding_judge::take(const step& s, remarks& to) {
  for (const auto& c : s.changes) {
    const auto& o = c.last();
    if (o.kind == kind::pod)
      take_pod(s, c, to);
    if (o.kind != kind::node || o.node().allocatable.empty())
      continue;
    auto& room = houses_[o.meta.name].room;
    auto offered = load_in(o.node().allocatable);
    for (std::size_t i = 0; room && i < offered.size(); ++i)
      offered[i] = std::max(offered[i], (*room)[i]);
    room = offered;
  }
}

} // namespace troupe::chaos::objects
