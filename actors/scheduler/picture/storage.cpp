#include "actors/scheduler/picture/storage.hpp"

#include <array>

namespace troupe::scheduler {
namespace {

/// What a label was called first, and is called.
constexpr std::array<std::pair<const char*, const char*>, 4> zone_labels{{
  {"failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"},
  {"failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"},
  {"topology.kubernetes.io/zone", "topology.kubernetes.io/zone"},
  {"topology.kubernetes.io/region", "topology.kubernetes.io/region"},
}};

/// "a__b": a volume that is in both.
std::vector<name_id> zones_in(std::string_view text, interner& names) {
  std::vector<name_id> out;
  for (;;) {
    auto end = text.find("__");
    out.push_back(names.id(text.substr(0, end)));
    if (end == std::string_view::npos)
      return out;
    text.remove_prefix(end + 2);
  }
}

claim_state state_of(const views::claim& c) {
  return c.meta.deleted ? claim_state::deleted
         : c.lost       ? claim_state::lost
         : c.bound      ? claim_state::bound
                        : claim_state::unbound;
}

} // namespace

storage::storage(interner& names) {
  for (const auto& [key, later] : zone_labels)
    zone_keys_.push_back(names.id(key));
}

claim_entry& storage::entry(const std::string& ns, const std::string& name) {
  auto made = static_cast<claim_id>(claims_.size());
  auto [at, fresh] = ids_.try_emplace(ns + '/' + name, made);
  if (fresh)
    claims_.push_back({.name = name, .volume = {}, .storage_class = {}});
  return claims_[at->second];
}

claim_id storage::claim_for(const std::string& ns, const views::claim_use& use) {
  auto& e = entry(ns, use.name);
  if (use.made_for_pod) {
    e.without = claim_state::to_be_made;
    if (e.state == claim_state::missing)
      e.state = e.without;
  }
  return ids_.at(ns + '/' + use.name);
}

void storage::count_users(claim_id id, std::int32_t more) {
  claims_[id].users += more;
  note(claims_[id].one_pod); // to the verdicts about others it makes no difference
}

bool storage::put(const views::claim& c) {
  auto& e = entry(c.meta.ns, c.meta.name);
  auto state = state_of(c);
  bool same = e.state == state && e.volume == c.volume && e.storage_class == c.storage_class
              && e.one_pod == c.one_pod;
  if (state != claim_state::unbound) {
    e.wish = nullptr;
  } else if (!e.wish || *e.wish != c) {
    e.wish = std::make_shared<const views::claim>(c);
    e.node = c.node;
    same = false;
  }
  e.state = state;
  e.volume = c.volume;
  e.storage_class = c.storage_class;
  e.one_pod = c.one_pod;
  return note(!same);
}

bool storage::drop_claim(const std::string& ns, const std::string& name) {
  auto& e = entry(ns, name);
  e.state = e.without;
  e.volume.clear();
  e.wish = nullptr;
  return note(true);
}

bool storage::put(const views::volume& v, interner& names) {
  if (const auto* known = volume(v.meta.name); known != nullptr && *known->said == v)
    return false;
  compiled_volume made{.said = std::make_shared<const views::volume>(v),
                       .only_some_nodes = v.has_node_terms,
                       .nodes = {},
                       .zones = {}};
  shelf_.put(made.said);
  for (const auto& t : v.node_terms)
    made.nodes.push_back(compile(t, names));
  for (const auto& [key, later] : zone_labels)
    if (auto at = v.meta.labels.find(key); at != v.meta.labels.end())
      made.zones.push_back({.key = names.id(key),
                            .later_key = names.id(later),
                            .values = zones_in(at->second, names)});
  volumes_.insert_or_assign(v.meta.name, std::move(made));
  return note(true);
}

bool storage::drop_volume(const std::string& name) {
  shelf_.drop(name);
  return note(volumes_.erase(name) > 0);
}

bool storage::put(const views::storage_class& c, interner& names) {
  auto& made = classes_[c.meta.name] = {c.waits_for_consumer, c.provisioner, {}};
  for (const auto& t : c.topologies)
    made.nodes.push_back(compile(t, names));
  return note(true);
}

bool storage::drop_class(const std::string& name) { return note(classes_.erase(name) > 0); }

bool storage::put(const views::csi_driver& d, interner&) {
  return note(d.tells_capacity ? telling_.insert(d.name).second : telling_.erase(d.name) > 0);
}

bool storage::put(const views::csi_node& n, interner& names) {
  if (n.most_volumes.empty())
    return note(limits_.erase(names.id(n.name)) > 0);
  return note(std::exchange(limits_[names.id(n.name)], n.most_volumes) != n.most_volumes);
}

bool storage::put(const views::storage_capacity& c, interner& names) {
  for (auto& [name, all] : capacities_)
    all.erase(c.uid);
  if (c.bytes > 0 && !c.nodes.nothing)
    capacities_[c.storage_class][c.uid] = {compile(views::node_term{c.nodes.all, {}}, names),
                                           c.bytes};
  return note(true);
}

void storage::assume(const volume_order& order, const std::string& node) {
  if (order.volume) {
    auto given = std::make_shared<views::volume>(*order.volume);
    given->holder = {order.claim.ns, order.claim.name, order.claim.uid};
    shelf_.put(std::move(given));
  } else {
    entry(order.claim.ns, order.claim.name).node = node;
  }
  note(true);
}

void storage::take_back(const volume_order& order) {
  if (const auto* known = order.volume ? volume(order.volume->meta.name) : nullptr)
    shelf_.put(known->said);
  if (auto& e = entry(order.claim.ns, order.claim.name); e.wish)
    e.node = e.wish->node;
  note(true);
}

const compiled_class& storage::class_of(const claim_entry& c) const {
  static const compiled_class none;
  auto at = classes_.find(c.storage_class);
  return at == classes_.end() ? none : at->second;
}

const std::map<std::string, compiled_capacity>*
storage::capacities_for(const claim_entry& c) const {
  static const std::map<std::string, compiled_capacity> none;
  if (!telling_.contains(class_of(c).provisioner))
    return nullptr;
  auto at = capacities_.find(c.storage_class);
  return at == capacities_.end() ? &none : &at->second;
}

const views::amounts* storage::limits_of(name_id node) const {
  auto at = limits_.find(node);
  return at == limits_.end() ? nullptr : &at->second;
}

const compiled_volume* storage::volume(const std::string& name) const {
  auto at = volumes_.find(name);
  return at == volumes_.end() ? nullptr : &at->second;
}

} // namespace troupe::scheduler
