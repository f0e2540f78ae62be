#include "actors/scheduler/plugins/volumes.hpp"

#include "actors/scheduler/plugins/node_affinity.hpp"

namespace troupe::scheduler {
namespace {

const name_id* label(const picture& p, node_id n, name_id key) {
  const auto& labels = p.rest(n).labels;
  auto at = std::lower_bound(labels.begin(), labels.end(), std::pair{key, name_id{0}});
  return at != labels.end() && at->first == key ? &at->second : nullptr;
}

/// A node without any zone or region is the only place there is.
bool in_zone(const picture& p, const compiled_volume& v, node_id n) {
  const auto& keys = p.storage().zone_keys();
  if (v.zones.empty() || std::none_of(keys.begin(), keys.end(), [&](name_id key) {
        return label(p, n, key) != nullptr;
      }))
    return true;
  return std::all_of(v.zones.begin(), v.zones.end(), [&](const volume_zone& z) {
    const auto* value = label(p, n, z.key);
    if (value == nullptr)
      value = label(p, n, z.later_key);
    return value != nullptr
           && std::find(z.values.begin(), z.values.end(), *value) != z.values.end();
  });
}

bool any_term_holds(const picture& p, const std::vector<node_term>& terms, node_id n) {
  return std::any_of(terms.begin(), terms.end(),
                     [&](const node_term& t) { return node_affinity::holds(p, t, n); });
}

verdict reach_volume(const picture& p, const std::string& name, node_id n) {
  const auto* v = p.storage().volume(name);
  if (v == nullptr)
    return {&volumes::missing};
  if (v->only_some_nodes && !any_term_holds(p, v->nodes, n))
    return {&volumes::elsewhere};
  return in_zone(p, *v, n) ? verdict{} : verdict{&volumes::other_zone};
}

verdict can_be_made(const picture& p, const claim_entry& claim, node_id n) {
  const auto& of = p.storage().class_of(claim);
  if (of.provisioner.empty() || (!of.nodes.empty() && !any_term_holds(p, of.nodes, n)))
    return {&volumes::none_to_bind};
  const auto* told = p.storage().capacities_for(claim);
  if (told != nullptr && std::none_of(told->begin(), told->end(), [&](const auto& one) {
        return one.second.bytes >= claim.wish->bytes
               && node_affinity::holds(p, one.second.nodes, n);
      }))
    return {&volumes::no_room};
  return {};
}

/// The smallest first, so that none takes the only volume that a larger one could have.
std::vector<const claim_entry*> unbound_claims(const picture& p, const shape& s) {
  std::vector<const claim_entry*> out;
  for (auto id : s.claims)
    if (const auto* c = &p.storage().claim(id);
        c->wish && std::find(out.begin(), out.end(), c) == out.end())
      out.push_back(c);
  std::stable_sort(out.begin(), out.end(),
                   [](const auto* a, const auto* b) { return a->wish->bytes < b->wish->bytes; });
  return out;
}

/// A volume counts once, however many pods of the node use it.
bool exceeds_limits(const picture& p, const shape& s, node_id n) {
  const auto* limits = p.storage().limits_of(p.rest(n).name);
  if (limits == nullptr)
    return false;
  std::map<std::string_view, std::set<claim_id>> used;
  auto is_one_too_many = [&](claim_id id) {
    const auto& claim = p.storage().claim(id);
    const auto* v = p.storage().volume(claim.volume);
    auto most =
      limits->find(v != nullptr ? v->said->driver : p.storage().class_of(claim).provisioner);
    return most != limits->end() && used[most->first].insert(id).second
           && std::ssize(used[most->first]) > most->second;
  };
  for (auto other : p.rest(n).placed)
    for (auto id : p.shape_of(p.pod(other).shape).claims)
      is_one_too_many(id);
  return std::any_of(s.claims.begin(), s.claims.end(), is_one_too_many);
}

} // namespace

std::string volumes::text_of(const picture& p, node_id, std::uint32_t id) {
  const auto& c = p.storage().claim(id);
  auto name = "persistentvolumeclaim \"" + c.name + '"';
  switch (c.state) {
  case claim_state::missing: return name + " not found";
  case claim_state::to_be_made:
    return "waiting for ephemeral volume controller to create the " + name;
  case claim_state::lost:
    return name + " bound to non-existent persistentvolume \"" + c.volume + '"';
  default: return name + " is being deleted";
  }
}

verdict volumes::refuse(const context& c) {
  const auto& storage = c.picture.storage();
  bool open = false;
  for (auto id : c.shape.claims)
    switch (storage.claim(id).state) {
    case claim_state::missing:
    case claim_state::to_be_made:
    case claim_state::lost:
    case claim_state::deleted: return {&no_claim, id};
    case claim_state::unbound:
      open = open || !storage.waits_for_consumer(id) || !storage.claim(id).volume.empty();
      break;
    case claim_state::bound: break;
    }
  return open ? verdict{&unbound} : verdict{};
}

verdict volumes::reach(const context& c, node_id n) {
  const auto& p = c.picture;
  for (auto id : c.shape.claims) {
    const auto& claim = p.storage().claim(id);
    if (claim.one_pod && claim.users > 0)
      return {&in_use};
    if (auto v = claim.wish ? verdict{} : reach_bound(p, claim, n); !v)
      return v;
  }
  return exceeds_limits(p, c.shape, n) ? verdict{&too_many} : provide(p, c.shape, n, nullptr);
}

verdict volumes::reach_bound(const picture& p, const claim_entry& claim, node_id n) {
  return reach_volume(p, claim.volume, n);
}

verdict volumes::provide(const picture& p, const shape& s, node_id n,
                         std::vector<volume_order>* orders) {
  const auto& shelf = p.storage().shelf();
  std::set<const views::volume*> chosen;
  auto usable = [&](const views::volume& v) {
    return !chosen.contains(&v) && reach_volume(p, v.meta.name, n);
  };
  for (const auto* claim : unbound_claims(p, s)) {
    if (const auto* kept = shelf.kept_for(*claim->wish); kept != nullptr || !claim->node.empty()) {
      if (kept != nullptr ? !usable(*kept) : claim->node != p.text(p.rest(n).name))
        return {&none_to_bind};
      continue; // it is under way
    }
    const auto* found = shelf.best_free(*claim->wish, usable);
    if (found != nullptr)
      chosen.insert(found);
    else if (auto v = can_be_made(p, *claim, n); !v)
      return v;
    if (orders != nullptr)
      orders->push_back({claim->wish->meta,
                         found != nullptr ? p.storage().volume(found->meta.name)->said : nullptr});
  }
  return {};
}

} // namespace troupe::scheduler
