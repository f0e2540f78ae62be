#include "actors/chaos/observers/objects/identities.hpp"

#include <charconv>

namespace troupe::chaos::objects {

void identity_judge::born(const step& s, const seen& pod, std::int64_t number, lineage& of,
                          remarks& to) {
  ++made_;
  auto& mine = of.ordinals[number];
  mine.was_ready = false;
  if (auto left = std::exchange(mine.left, {}))
    to.broke(one_identity, s, pod,
             "The pod " + pod.meta.name + " was made again while its predecessor may still run on "
               + *left + ": that was removed before its node had said that it ended");
  if (!of.set || !of.set->workload().ordered || number <= of.set->workload().first_ordinal)
    return;
  // Not whether it is ready now: the controller may not know yet that it no longer is.
  if (const auto& below = of.ordinals[number - 1]; !below.was_ready)
    to.broke(one_identity, s, pod,
             "The pod " + pod.meta.name + " was made before " + of.set->meta.name + '-'
               + std::to_string(number - 1) + " was ready, though the StatefulSet is ordered",
             {.by = below.ever_ready ? excuse::faults::holding_back : excuse::faults::none,
              .since = s.at});
}

void identity_judge::take_pod(const step& s, const change& c, remarks& to) {
  const auto& o = c.last();
  const auto owner = o.owner(kind::stateful_set);
  if (owner.empty() || !of_.contains(o.meta.ns) || (s.exact && !sets_.contains(owner)))
    return;
  const auto digits = std::string_view{o.meta.name}.substr(o.meta.name.rfind('-') + 1);
  std::int64_t number = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc{})
    return;
  auto& of = sets_[std::string{owner}];
  if (!c.before && s.exact)
    born(s, o, number, of, to);
  auto& mine = of.ordinals[number];
  mine.left.reset();
  if (o.pod().ready || !s.exact)
    mine.was_ready = mine.ever_ready = true;
  if (!c.after && s.exact && o.pod().runs() && in_service_.contains(o.pod().node))
    mine.left = o.pod().node;
}

void identity_judge::take(const step& s, remarks& to) {
  for (const auto& c : s.changes) {
    const auto& o = c.last();
    if (o.kind == kind::pod) {
      take_pod(s, c, to);
    } else if (o.kind == kind::node) {
      if (c.after && !o.node().has_taint("node.kubernetes.io/out-of-service"))
        in_service_.insert(o.meta.name);
      else
        in_service_.erase(o.meta.name);
    } else if (o.kind == kind::stateful_set) {
      if (c.after)
        sets_[o.meta.uid].set = c.after;
      else
        sets_.erase(o.meta.uid);
    }
  }
}

} // namespace troupe::chaos::objects
