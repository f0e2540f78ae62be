#include "actors/controllers/collector/graph.hpp"

#include <algorithm>

namespace troupe::collector {
namespace {

bool has(const std::vector<std::string>& all, std::string_view one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

/// Without the version, in which an object is the same.
std::string place_of(const identity& who) {
  return who.of.plural + '.' + who.of.group + '/' + who.ns + '/' + who.name;
}

identity named_by(const api::metadata& dependent, const api::owner& owner, const kind_info& kind) {
  return {kind.of, kind.namespaced ? dependent.ns : std::string{}, owner.name, owner.uid};
}

} // namespace

identity graph::entry::who() const {
  return {of != nullptr ? *of : control::resource{}, std::string{ns()}, place.substr(ns_size), *uid};
}

const std::set<graph::id>& graph::entry::dependents() const {
  static const std::set<id> none;
  return owns ? owns->dependents : none;
}

graph::estate& graph::entry::as_owner() {
  if (!owns)
    owns = std::make_unique<estate>();
  return *owns;
}

graph::id graph::find(const std::string& uid) {
  auto [at, fresh] = by_uid_.try_emplace(uid, 0);
  if (!fresh)
    return at->second;
  if (free_.empty()) {
    at->second = static_cast<id>(nodes_.size());
    nodes_.emplace_back();
  } else {
    at->second = free_.back();
    free_.pop_back();
  }
  nodes_[at->second] = std::make_unique<entry>();
  nodes_[at->second]->uid = &at->first;
  return at->second;
}

void graph::seek(id n, const identity& where) {
  if (nodes_[n]->as_owner().sought.try_emplace(place_of(where), false).second)
    unseen_.push_back(where);
}

void graph::touch(id n) {
  auto& node = *nodes_[n];
  if (node.dirty || !node.seen)
    return;
  node.dirty = true;
  dirty_.push_back(n);
}

void graph::touch_dependents(id n) {
  for (auto d : nodes_[n]->dependents())
    touch(d);
}

/// Somebody nobody sees and nobody names is forgotten.
void graph::drop_if_unused(id n) {
  auto& node = nodes_[n];
  if (!node || node->seen || node->dirty || !node->dependents().empty())
    return;
  by_uid_.erase(by_uid_.find(*node->uid));
  node.reset();
  free_.push_back(n);
}

void graph::link(id n, std::vector<edge> owners) {
  if (nodes_[n]->owners == owners)
    return;
  auto before = std::exchange(nodes_[n]->owners, std::move(owners));
  for (const auto& e : nodes_[n]->owners)
    nodes_[e.owner]->as_owner().dependents.insert(n);
  std::set<id> still;
  if (!before.empty())
    for (const auto& e : nodes_[n]->owners)
      still.insert(e.owner);
  for (const auto& e : before) {
    if (!still.contains(e.owner))
      nodes_[e.owner]->as_owner().dependents.erase(n);
    if (nodes_[e.owner]->foreground)
      touch(e.owner); // one obstacle less
  }
  for (const auto& e : before) // it may name one owner twice
    drop_if_unused(e.owner);
  touch(n);
}

void graph::put(const control::resource& of, const api::metadata& meta) {
  auto n = find(meta.uid);
  bool fresh = !nodes_[n]->seen;
  {
    auto& node = *nodes_[n];
    if (node.of == nullptr || *node.of != of)
      node.of = &*resources_.insert(of).first;
    node.place.assign(meta.ns).append(meta.name).shrink_to_fit();
    node.ns_size = static_cast<std::uint16_t>(meta.ns.size());
    node.seen = true;
    node.absent = false;
    if (node.owns)
      node.owns->sought.clear();
  }
  std::vector<edge> owners;
  for (const auto& o : meta.owners) {
    auto owner = find(o.uid);
    owners.push_back({owner, o.block_owner_deletion});
    auto& other = *nodes_[owner];
    if (other.seen || other.absent)
      continue;
    auto kind = kinds_(o.api_version, o.kind);
    if (!kind)
      unplaced_.insert(meta.uid);
    if (!kind || (kind->namespaced && meta.ns.empty()))
      continue; // cannot be looked up: stays unknown
    seek(owner, named_by(meta, o, *kind));
  }
  link(n, std::move(owners));
  auto& node = *nodes_[n];
  bool deleting = meta.deleted.has_value();
  bool foreground = deleting && has(meta.finalizers, "foregroundDeletion");
  bool orphans = deleting && has(meta.finalizers, "orphan");
  bool changed = std::exchange(node.foreground, foreground) != foreground;
  bool starts = std::exchange(node.orphans, orphans) != orphans;
  node.deleting = deleting;
  if (fresh || changed || starts)
    touch(n);
  if (changed || fresh)
    touch_dependents(n);
  if (changed) // its own owners may have waited to know
    for (const auto& e : node.owners)
      touch(e.owner);
}

void graph::gone(const std::string& uid) {
  auto at = by_uid_.find(uid);
  if (at == by_uid_.end())
    return;
  auto n = at->second;
  link(n, {});
  auto& node = *nodes_[n];
  node.seen = false;
  node.absent = true;
  node.foreground = node.orphans = node.deleting = false;
  touch_dependents(n);
  drop_if_unused(n);
}

void graph::lost(const std::string& uid) {
  gone(uid);
  if (auto at = by_uid_.find(uid); at != by_uid_.end()) {
    auto& node = *nodes_[at->second];
    node.absent = false;
    if (!node.dependents().empty())
      seek(at->second, node.who());
  }
}

const control::resource* graph::shown(const std::string& uid) const {
  auto at = by_uid_.find(uid);
  return at != by_uid_.end() && nodes_[at->second]->seen ? nodes_[at->second]->of : nullptr;
}

void graph::absent(const identity& who) {
  auto at = by_uid_.find(who.uid);
  if (at == by_uid_.end() || nodes_[at->second]->seen)
    return;
  auto& node = *nodes_[at->second];
  node.as_owner().sought[place_of(who)] = true;
  if (place_of(who) == place_of(node.who())) // where it was last seen: it is nowhere else
    node.absent = true;
  touch_dependents(at->second);
}

std::vector<identity> graph::with_unknown_kinds() {
  std::vector<identity> out;
  for (const auto& uid : std::exchange(unplaced_, {}))
    if (auto at = by_uid_.find(uid); at != by_uid_.end() && nodes_[at->second]->seen)
      out.push_back(nodes_[at->second]->who());
  return out;
}

std::optional<identity> graph::next() {
  while (!dirty_.empty()) {
    auto n = dirty_.front();
    dirty_.pop_front();
    nodes_[n]->dirty = false;
    if (nodes_[n]->seen)
      return nodes_[n]->who();
    drop_if_unused(n);
  }
  return std::nullopt;
}

std::vector<identity> graph::questions() {
  std::vector<identity> out;
  for (auto& who : std::exchange(unseen_, {}))
    if (auto at = by_uid_.find(who.uid);
        at != by_uid_.end() && !nodes_[at->second]->seen && !nodes_[at->second]->absent)
      out.push_back(std::move(who));
  return out;
}

owner_state graph::state_of(const api::metadata& dependent, const api::owner& owner) const {
  auto kind = kinds_(owner.api_version, owner.kind);
  if (kind && kind->namespaced && dependent.ns.empty())
    return owner_state::invalid;
  auto at = by_uid_.find(owner.uid);
  if (at == by_uid_.end())
    return owner_state::unknown;
  const auto& node = *nodes_[at->second];
  if (node.absent)
    return owner_state::absent;
  if (!node.seen) {
    if (!kind || !node.owns)
      return owner_state::unknown;
    const auto& sought = node.owns->sought;
    auto asked = sought.find(place_of(named_by(dependent, owner, *kind)));
    return asked != sought.end() && asked->second ? owner_state::absent : owner_state::unknown;
  }
  if (!node.ns().empty() && node.ns() != dependent.ns)
    return dependent.ns.empty() ? owner_state::invalid : owner_state::foreign;
  return node.foreground ? owner_state::waiting : owner_state::solid;
}

std::vector<identity> graph::dependents(const std::string& uid) const {
  std::vector<identity> out;
  if (auto at = by_uid_.find(uid); at != by_uid_.end())
    for (auto d : nodes_[at->second]->dependents())
      out.push_back(nodes_[d]->who());
  std::sort(out.begin(), out.end());
  return out;
}

bool graph::has_dependents(const std::string& uid) const {
  auto at = by_uid_.find(uid);
  return at != by_uid_.end() && !nodes_[at->second]->dependents().empty();
}

bool graph::blocked(const std::string& uid) const {
  auto at = by_uid_.find(uid);
  if (at == by_uid_.end())
    return false;
  const auto& all = nodes_[at->second]->dependents();
  const auto ns = nodes_[at->second]->ns();
  return std::any_of(all.begin(), all.end(), [&](id d) {
    if (!ns.empty() && nodes_[d]->ns() != ns)
      return false; // it owns nothing outside its namespace
    const auto& edges = nodes_[d]->owners;
    return std::any_of(edges.begin(), edges.end(),
                       [&](const edge& e) { return e.owner == at->second && e.blocks; });
  });
}

bool graph::dependent_waits(const std::string& uid) const {
  auto at = by_uid_.find(uid);
  if (at == by_uid_.end())
    return false;
  const auto& all = nodes_[at->second]->dependents();
  return std::any_of(all.begin(), all.end(), [&](id d) { return nodes_[d]->foreground; });
}

} // namespace troupe::collector
