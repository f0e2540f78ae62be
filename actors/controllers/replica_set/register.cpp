#include "actors/controllers/registrations.hpp"
#include "actors/controllers/replica_set/ledger.hpp"
#include "actors/controllers/replica_set/plan.hpp"
#include "actors/controllers/shell/ledgers.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

std::string selector_text(const api::label_selector& s) { return api::to_string(s); }

/// Active pods by node of all sets that have the owner of `set`: the old and the new of a
/// Deployment share their nodes.
std::map<std::string, std::int64_t> related_on_nodes(const cache& c, const resource& sets,
                                                     const views::replica_set& set) {
  std::map<std::string, std::int64_t> out;
  const auto* owner = set.meta.controller();
  if (!owner)
    return out;
  for (const auto& other : c.owned(sets, set.meta.ns, owner->uid))
    for (const auto& pod : c.owned_views<views::pod>(of::pods, set.meta.ns, other->meta.uid))
      if (pod->active())
        ++out[pod->node];
  return out;
}

/// Sets whose namespace is being deleted. Their pods go and cannot be replaced, which is not worth
/// a request or a status for each.
class ending_sets {
public:
  /// How long the set is left alone; zero: it is planned. Null `set`: it is gone.
  duration rest(const std::string& key, const api::object_ptr& set, const moment& m) {
    constexpr duration between_tries = 30s; // a namespace can be removed by force, and made again
    if (set && m.trouble && m.trouble->reason == reason::forbidden
        && m.trouble->message.ends_with(" because it is being terminated"))
      all_[key] = {set->meta.uid, m.steady + between_tries};
    auto at = all_.find(key);
    if (at == all_.end())
      return {};
    if (set && at->second.first == set->meta.uid && at->second.second > m.steady)
      return at->second.second - m.steady;
    all_.erase(at);
    return {};
  }

private:
  std::map<std::string, std::pair<std::string, instant>> all_; // by key: uid, until when
};

registration controller(const resource& sets, replica_set::flavour as, std::string name,
                        std::string kind) {
  registration out;
  out.name = name;
  out.component = name + (name.ends_with("controller") ? "" : "-controller");
  out.reads = {sets, of::pods};
  auto sums = std::make_shared<ledgers<replica_set::ledger>>();
  out.concerns = [=](const cache& c, const resource& of, const api::object_ptr& now,
                     const api::object_ptr& before, keys& due) {
    for (const auto& o : {now, before}) {
      if (!o)
        continue;
      const auto* owner = o->meta.controller();
      if (of == sets)
        due.insert(key_of(o->meta));
      else if (owner == nullptr) // all that might adopt it
        c.add_selecting(sets, cache::selector_of<views::replica_set>, o->meta, due);
      else if (owner->kind == kind)
        sums->note(*due.insert(key_of(o->meta.ns, owner->name)).first, of, o->meta.name);
    }
  };
  auto ending = std::make_shared<ending_sets>();
  out.plan = [=](const cache& c, const std::string& key, const moment& m) -> actions {
    auto place = parts_of(key);
    const auto& ns = place.first;
    auto object = c.get(sets, ns, place.second);
    if (auto rest = ending->rest(key, object, m); rest > 0s) {
      sums->forget(key);
      return {again{rest}};
    }
    auto set = c.view<views::replica_set>(sets, object);
    if (!set) {
      sums->forget(key);
      return {};
    }
    auto& own = sums->of(
      key, *set, [&](const auto& add) { add(of::pods, c.owned(of::pods, ns, set->meta.uid)); },
      [&](replica_set::ledger& to, const resource& of, const std::string& pod) {
        to.put(pod, c.shared_view<views::pod>(of, c.get(of, ns, pod)));
      });
    std::vector<std::shared_ptr<const views::pod>> pods;
    for (const auto& o : c.orphans(of::pods, ns, set->selector))
      if (auto pod = c.shared_view<views::pod>(of::pods, o))
        pods.push_back(std::move(pod));
    auto trouble = m.trouble;
    if (trouble && trouble->reason == reason::already_exists)
      trouble.reset(); // a name was drawn twice: the next is another
    replica_set::observed o{.now = m.now,
                            .seed = m.seed,
                            .as = as,
                            .set = std::move(*set),
                            .pods = std::move(pods),
                            .trouble = std::move(trouble)};
    own.show(o, [&] { return related_on_nodes(c, sets, o.set); });
    return replica_set::plan(o);
  };
  out.counts = [=](const cache& c,
                   const std::string& key) -> std::optional<registration::count_again> {
    auto [ns, object_name] = parts_of(key);
    auto set = c.shared_view<views::replica_set>(sets, c.get(sets, ns, object_name));
    if (!set)
      return std::nullopt;
    return registration::count_again{
      .of = of::pods, .ns = ns, .selector = selector_text(set->selector)};
  };
  return out;
}

} // namespace

registration replica_set_controller(const dependencies&) {
  return controller(of::replica_sets, replica_set::flavour::replica_set, "replicaset",
                    "ReplicaSet");
}

registration replication_controller(const dependencies&) {
  return controller(of::replication_controllers, replica_set::flavour::replication_controller,
                    "replication-controller", "ReplicationController");
}

} // namespace troupe::control
