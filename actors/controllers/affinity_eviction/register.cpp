#include "actors/controllers/affinity_eviction/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/api/views/pod.hpp"

namespace troupe::control {
namespace {

namespace eviction = affinity_eviction;

/// The few pods that have such rules.
struct ruled_pods {
  std::map<std::string, views::pod_demand> rules; // by key
  std::map<std::string, instant> broken;          // since when; steady
  /// The selectors of their terms, by key and number, for all namespaces together.
  api::selector_index<std::pair<std::string, std::size_t>> terms;

  void put(const std::string& key, std::optional<views::pod_demand> now) {
    if (auto was = rules.extract(key))
      for (auto i = was.mapped().affinity.size() + was.mapped().anti_affinity.size(); i > 0; --i)
        terms.erase({key, i});
    if (!now) {
      broken.erase(key);
      return;
    }
    std::size_t i = 0;
    for (const auto* list : {&now->affinity, &now->anti_affinity})
      for (const auto& term : *list)
        terms.put({key, ++i}, {}, term.selector);
    rules.emplace(key, std::move(*now));
  }
};

/// What others' rules may look at; a mere status does not matter.
bool matters(const cache& c, const api::object_ptr& now, const api::object_ptr& before) {
  if (!now || !before || now->meta.labels != before->meta.labels)
    return true;
  auto is = c.shared_view<views::pod>(of::pods, now);
  auto was = c.shared_view<views::pod>(of::pods, before);
  return is && was && (is->node != was->node || is->ended() != was->ended());
}

/// `own`: the namespace of the pod that has the term.
std::vector<eviction::neighbour> neighbours(const cache& c, const views::pod_term& term,
                                            const std::string& own) {
  std::set<std::string> spaces{term.namespaces.begin(), term.namespaces.end()};
  spaces.insert(own);
  for (const auto& ns : c.selected(of::namespaces, "", term.namespace_selector))
    spaces.insert(ns->meta.name);
  std::vector<eviction::neighbour> out;
  for (const auto& ns : spaces)
    for (const auto& o : c.selected(of::pods, ns, term.selector)) {
      auto p = c.shared_view<views::pod>(of::pods, o);
      auto node = p && p->active() ? c.get(of::nodes, "", p->node) : nullptr;
      if (!node)
        continue;
      if (auto at = node->meta.labels.find(term.topology); at != node->meta.labels.end())
        out.push_back(
          {.uid = p->meta.uid, .ns = p->meta.ns, .labels = p->meta.labels, .domain = at->second});
    }
  return out;
}

} // namespace

registration affinity_eviction_controller(const dependencies&) {
  registration out;
  out.name = "affinity-eviction";
  out.component = "affinity-eviction-controller";
  out.reads = {of::pods, of::nodes, of::namespaces};
  auto known = std::make_shared<ruled_pods>();
  out.concerns = [known](const cache& c, const resource& of, const api::object_ptr& now,
                         const api::object_ptr& before, keys& due) {
    if (of != of::pods) {
      if (!now || !before || now->meta.labels != before->meta.labels)
        for (const auto& [key, rules] : known->rules)
          due.insert(key);
      return;
    }
    auto rules = now ? eviction::lasting_rules(*now) : std::nullopt;
    if (!rules && known->rules.empty())
      return;
    auto key = key_of((now ? now : before)->meta);
    if (rules)
      due.insert(key);
    known->put(key, std::move(rules));
    if (!known->terms.empty() && matters(c, now, before))
      for (const auto& pod : {now, before})
        if (pod)
          known->terms.matching({}, pod->meta.labels, [&](const auto& t) { due.insert(t.first); });
  };
  out.plan = [known](const cache& c, const std::string& key, const moment& m) -> actions {
    auto rules = known->rules.find(key);
    auto node = rules == known->rules.end() || rules->second.node.empty()
                  ? nullptr
                  : c.get(of::nodes, "", rules->second.node);
    if (!node)
      return {};
    eviction::observed o{.now = m.now,
                         .rules = rules->second,
                         .node = node->meta,
                         .neighbours =
                           [&](const views::pod_term& term) {
                             return neighbours(c, term, rules->second.meta.ns);
                           },
                         .namespace_labels =
                           [&](const std::string& ns) {
                             auto found = c.get(of::namespaces, "", ns);
                             return found ? &found->meta.labels : nullptr;
                           }};
    o.broken_for = m.steady - known->broken.try_emplace(key, m.steady).first->second;
    auto orders = eviction::plan(o);
    if (orders.empty())
      known->broken.erase(key);
    return orders;
  };
  return out;
}

} // namespace troupe::control
