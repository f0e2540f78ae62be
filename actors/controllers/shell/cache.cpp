#include "actors/controllers/shell/cache.hpp"

#include "actors/controllers/shell/set_aside.hpp"
#include "config/api/peek.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

bool same_controller(const api::object& a, const api::object& b) {
  const auto* first = a.meta.controller();
  const auto* second = b.meta.controller();
  return first != nullptr && second != nullptr ? first->uid == second->uid : first == second;
}

} // namespace

cache::cache(std::vector<resource> reads) {
  for (auto& r : reads)
    kinds_.try_emplace(std::move(r));
}

std::pair<std::string, std::string> parts_of(const std::string& key) {
  auto slash = key.find('/');
  return {key.substr(0, slash), key.substr(slash + 1)};
}

void cache::file(groups& by, const std::string& under, std::string_view key, const entry* e) {
  if (e != nullptr) {
    by[under].emplace(key, e);
    return;
  }
  auto at = by.find(under);
  if (at == by.end())
    return;
  at->second.erase(key);
  if (at->second.empty())
    by.erase(at);
}

void cache::index(kind& k, std::string_view key, const api::object& o, const entry* e) {
  const auto* owner = o.meta.controller();
  if (owner == nullptr)
    file(k.orphans, o.meta.ns, key, e);
  else
    file(k.owned, key_of(o.meta.ns, owner->uid), key, e);
}

void cache::bind(const kind& k, std::string_view key, const api::object& o, const entry* e) {
  if (!k.bound)
    return;
  if (auto node = api::peek_text(*o.body, {"spec", "nodeName"}); !node.empty())
    file(*k.bound, node, key, e);
}

void cache::put(const resource& of, const api::object_ptr& o, const change& tell) {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return;
  auto& [key, e] = *k->second.objects.try_emplace(key_of(o->meta)).first;
  if (e.object && e.object->meta.version >= o->meta.version && e.object->meta.uid == o->meta.uid)
    return; // told again
  auto before = std::exchange(e.object, o);
  e.view = nullptr;
  if (auto read = std::exchange(e.read_by, nullptr); e.threw)
    memo_of(of, e, read); // whether it is still unreadable is known at once
  auto moves = before && !same_controller(*before, *o);
  if (moves)
    index(k->second, key, *before, nullptr);
  if (moves || !before)
    index(k->second, key, *o, &e);
  if (before)
    bind(k->second, key, *before, nullptr);
  bind(k->second, key, *o, &e);
  tell(of, o, before);
}

void cache::gone(const resource& of, const std::string& ns, const std::string& name,
                 const change& tell) {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return;
  auto at = k->second.objects.find(key_of(ns, name));
  if (at == k->second.objects.end())
    return;
  auto before = at->second.object;
  index(k->second, at->first, *before, nullptr);
  bind(k->second, at->first, *before, nullptr);
  k->second.objects.erase(at);
  tell(of, nullptr, before);
}

void cache::whole(const resource& of, const std::vector<api::object_ptr>& all, const change& tell) {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return;
  std::set<std::string> there;
  for (const auto& o : all)
    there.insert(key_of(o->meta));
  std::vector<std::string> missing;
  for (const auto& [key, e] : k->second.objects)
    if (!there.contains(key))
      missing.push_back(key);
  for (const auto& key : missing) {
    auto [ns, name] = parts_of(key);
    gone(of, ns, name, tell);
  }
  k->second.told = true;
  for (const auto& o : all)
    put(of, o, tell);
}

void cache::drop(const resource& of, const change& tell) {
  whole(of, {}, tell);
  kinds_.erase(of);
}

bool cache::complete() const {
  return std::all_of(kinds_.begin(), kinds_.end(), [](const auto& k) { return k.second.told; });
}

api::object_ptr cache::get(const resource& of, const std::string& ns,
                           const std::string& name) const {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return nullptr;
  auto at = k->second.objects.find(key_of(ns, name));
  return at == k->second.objects.end() ? nullptr : at->second.object;
}

std::vector<api::object_ptr> cache::all(const resource& of) const {
  std::vector<api::object_ptr> out;
  if (auto k = kinds_.find(of); k != kinds_.end())
    for (const auto& [key, e] : k->second.objects)
      out.push_back(e.object);
  return out;
}

std::vector<api::object_ptr> cache::in(const resource& of, const std::string& ns) const {
  std::vector<api::object_ptr> out;
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return out;
  auto prefix = ns + '/';
  for (auto at = k->second.objects.lower_bound(prefix);
       at != k->second.objects.end() && at->first.starts_with(prefix); ++at)
    out.push_back(at->second.object);
  return out;
}

std::vector<api::object_ptr> cache::pods_on(const std::string& node) const {
  auto k = kinds_.find(of::pods);
  if (k == kinds_.end())
    return {};
  auto& bound = k->second.bound;
  if (!bound) {
    bound.emplace();
    for (const auto& [key, e] : k->second.objects)
      bind(k->second, key, *e.object, &e);
  }
  auto at = bound->find(node);
  return at == bound->end() ? std::vector<api::object_ptr>{} : objects_of(at->second);
}

const cache::group& cache::members(const resource& of, groups kind::*by,
                                   const std::string& which) const {
  static const group none;
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return none;
  const auto& all = k->second.*by;
  auto at = all.find(which);
  return at == all.end() ? none : at->second;
}

std::vector<api::object_ptr> cache::objects_of(const group& some) {
  std::vector<api::object_ptr> out;
  out.reserve(some.size());
  for (const auto& [key, e] : some)
    out.push_back(e->object);
  return out;
}

std::vector<api::object_ptr> cache::owned(const resource& of, const std::string& ns,
                                          const std::string& uid) const {
  return objects_of(members(of, &kind::owned, key_of(ns, uid)));
}

std::vector<api::object_ptr> cache::orphans(const resource& of, const std::string& ns) const {
  return objects_of(members(of, &kind::orphans, ns));
}

const cache::memo_ptr& cache::memo_of(const resource& of, const entry& e, reader read) const {
  if (std::exchange(e.read_by, read) == read)
    return e.view;
  e.view = nullptr;
  auto why = thrown_by([&] { e.view = read(*e.object); });
  e.threw = why.has_value();
  if (why)
    faults_.push_back({of, e.object, std::move(*why)});
  return e.view;
}

cache::memo_ptr cache::memo_of(const resource& of, const api::object_ptr& o, reader read) const {
  if (!o)
    return nullptr;
  if (const auto* known = entry_of(of, *o))
    return memo_of(of, *known, read);
  memo_ptr out; // of an earlier version, whose fault is of no interest any more
  thrown_by([&] { out = read(*o); });
  return out;
}

const cache::entry* cache::entry_of(const resource& of, const api::object& o) const {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return nullptr;
  auto at = k->second.objects.find(key_of(o.meta));
  return at == k->second.objects.end() || at->second.object.get() != &o ? nullptr : &at->second;
}

} // namespace troupe::control
