#include "actors/chaos/observers/objects/runs.hpp"

namespace troupe::chaos::objects {

void run_judge::restarted(const step& s, const seen& pod, const container_facts& old,
                          const container_facts& now, instant since, remarks& to) {
  const auto& p = pod.pod();
  const auto who = "container " + now.name + " of the pod " + pod.meta.name + " on " + p.node;
  const auto how = now.last_end.empty() ? "" : " after " + now.last_end;
  to.events.push_back(
    {.lane = lane::restart, .at = s.at, .text = who + " restarted" + how, .object = pod.address()});
  if (p.once)
    to.broke(one_identity, s, pod,
             "The " + who + " ran a second time, though its restartPolicy is Never");
  else if (!pod.label(idle_label).empty() && old.running && !now.last_end.starts_with("OOMKilled"))
    to.broke(containers_stay, s, pod,
             "The " + who + " restarted" + how + ", though no fault had struck it",
             {.by = p.simulated() ? excuse::faults::ending_simulated : excuse::faults::ending_pod,
              .since = since,
              .node = p.node,
              .pod = pod.meta.name});
}

void run_judge::take(const step& s, remarks& to) {
  for (const auto& c : s.changes) {
    const auto& o = c.last();
    if (o.kind != kind::pod || !of_.contains(o.meta.ns))
      continue;
    if (!c.after) {
      lives_.erase(o.meta.uid);
      continue;
    }
    const auto& p = o.pod();
    if (c.before && c.before->pod().ended() && !p.ended())
      to.broke(one_identity, s, o,
               "The pod " + o.meta.name + " had ended as " + c.before->pod().phase + " and is "
                 + p.phase + " again");
    auto& known = lives_.try_emplace(o.meta.uid, life{.since = s.at}).first->second;
    for (const auto& now : p.containers) {
      if (now.id.empty() || !(now.running || now.ended))
        continue;
      auto& old = known.started[now.name];
      if (old.id == now.id)
        continue;
      runs_ += s.first ? 0 : 1;
      idle_runs_ += o.label(idle_label).empty() ? 0 : 1;
      if (!old.id.empty())
        restarted(s, o, old, now, known.since, to);
      old = now;
    }
  }
}

} // namespace troupe::chaos::objects
