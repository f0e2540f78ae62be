#include "actors/controllers/pod_gc/plan.hpp"

#include "actors/controllers/disrupted.hpp"

#include <algorithm>

namespace troupe::pod_gc {
namespace {

/// A pod that has no grace left waits only for its finalizers: deleting it again changes nothing.
void remove_at_once(const views::pod& p, control::actions& out) {
  if (!p.meta.deleted || p.meta.grace != 0)
    out.push_back(control::remove{.at = control::at(control::of::pods, p.meta), .grace = 0});
}

} // namespace

control::actions plan(const observed& o) {
  control::actions out;
  std::vector<const views::pod*> ended;
  for (const auto& p : o.pods) {
    if (!p.node.empty() && o.gone_nodes.contains(p.node)) {
      if (!p.ended())
        out.push_back(control::disrupted(control::at(control::of::pods, p.meta), "DeletionByPodGC",
                                         "PodGC: node no longer exists", o.now, "Failed"));
      remove_at_once(p, out);
    } else if (p.meta.deleted && o.off_nodes.contains(p.node)) {
      if (!p.ended())
        out.push_back(control::disrupted(control::at(control::of::pods, p.meta), "DeletionByPodGC",
                                         "PodGC: node is out of service", o.now, "Failed"));
      remove_at_once(p, out);
    } else if (p.node.empty() && p.meta.deleted) {
      remove_at_once(p, out); // no kubelet will ever confirm it
    } else if (p.ended() && !p.meta.deleted) {
      ended.push_back(&p);
    }
  }
  for (const auto& a : o.attached)
    if (!a.used && !a.meta.deleted)
      out.push_back(control::remove{.at = control::at(attachments, a.meta)});
  auto excess = static_cast<std::int64_t>(ended.size()) - o.threshold;
  if (o.threshold <= 0 || excess <= 0)
    return out;
  auto age = [](const views::pod* p) {
    return std::pair{p->meta.created.value_or(instant{}), std::string_view{p->meta.name}};
  };
  std::sort(ended.begin(), ended.end(),
            [&](const auto* a, const auto* b) { return age(a) < age(b); });
  for (std::int64_t i = 0; i < excess; ++i)
    remove_at_once(*ended[static_cast<std::size_t>(i)], out);
  return out;
}

std::set<std::string> absence::look(const std::set<std::string>& named,
                                    const std::set<std::string>& there, instant now) {
  std::set<std::string> out;
  std::erase_if(since_,
                [&](const auto& e) { return there.contains(e.first) || !named.contains(e.first); });
  for (const auto& name : named)
    if (!there.contains(name)) {
      auto since = since_.try_emplace(name, now).first->second;
      if (now - since >= quarantine)
        out.insert(name);
    }
  return out;
}

} // namespace troupe::pod_gc
