#include "actors/controllers/shell/cache.hpp"

#include <algorithm>

namespace troupe::control {

cache::cache(std::vector<resource> reads) {
  for (const auto& r : reads)
    add(r);
}

std::pair<std::string, std::string> parts_of(const std::string& key) {
  auto slash = key.find('/');
  return {key.substr(0, slash), key.substr(slash + 1)};
}

void cache::add(const resource& of) {
  if (auto [at, fresh] = kinds_.try_emplace(of); fresh) {
    at->second.objects.index(of == of::pods);
    ++untold_;
  }
}

void cache::drop(const resource& of, const change& tell) {
  whole(of, {}, tell);
  kinds_.erase(of);
}

void cache::note_told(kind& k) { untold_ -= std::exchange(k.told, true) ? 0 : 1; }

void cache::changed(const resource& of, kind& k, const api::object_ptr& now,
                    const api::object_ptr& before, const change& tell) {
  at_hand_ = now.get();
  const auto& meta = (now ? now : before)->meta;
  if (!k.unreadable.empty())
    if (auto was = k.unreadable.extract(key_of(meta)); was && now)
      view_by(of, now, was.mapped()); // whether it is still unreadable is known at once
  if (k.selector != nullptr && now)
    file_selector(of, k, now);
  else if (k.selector != nullptr)
    k.selectors.erase(key_of(meta));
  tell(of, now, before);
  at_hand_ = nullptr;
}

bool cache::adopt(const resource& of, const client::snapshot_step& step, bool whole,
                  const change& tell) {
  auto found = kinds_.find(of);
  if (found == kinds_.end())
    return true;
  auto& k = found->second;
  if (!whole && (k.by_hand || !k.told))
    return false;
  k.by_hand = false;
  auto old = std::exchange(k.objects, step.after);
  if (std::exchange(k.serial, step.serial) + 1 == step.serial && !whole) {
    for (const auto& [now, before] : step.changes)
      changed(of, k, now, before, tell);
    return true;
  }
  // The first snapshot, one after a new list, or one after a message that never came.
  note_told(k);
  comparing_ = comparison{.of = of, .old = std::move(old), .from = {}};
  catch_up(tell);
  return true;
}

void cache::catch_up(const change& tell) {
  if (!comparing_)
    return;
  auto& at = *comparing_;
  auto& k = kinds_.at(at.of);
  auto next = k.objects.compare_slice(at.old, at.from, [&](const auto& now, const auto& before) {
    changed(at.of, k, now, before, tell);
  });
  if (next)
    at.from = std::move(*next);
  else
    comparing_.reset();
}

void cache::put(const resource& of, const api::object_ptr& o, const change& tell) {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return;
  k->second.by_hand = true;
  auto before = k->second.objects.get(o->meta.ns, o->meta.name);
  if (before && before->meta.version >= o->meta.version && before->meta.uid == o->meta.uid)
    return; // told again
  auto now = client::with_views(o);
  k->second.objects.put(now);
  changed(of, k->second, now, before, tell);
}

void cache::gone(const resource& of, const std::string& ns, const std::string& name,
                 const change& tell) {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return;
  k->second.by_hand = true;
  if (auto before = k->second.objects.erase(ns, name))
    changed(of, k->second, nullptr, before, tell);
}

void cache::whole(const resource& of, const std::vector<api::object_ptr>& all, const change& tell) {
  auto k = kinds_.find(of);
  if (k == kinds_.end())
    return;
  k->second.by_hand = true;
  std::set<std::string> there;
  for (const auto& o : all)
    there.insert(key_of(o->meta));
  for (const auto& o : k->second.objects.all())
    if (!there.contains(key_of(o->meta)))
      gone(of, o->meta.ns, o->meta.name, tell);
  note_told(k->second);
  for (const auto& o : all)
    put(of, o, tell);
}

const client::snapshot& cache::held(const resource& of) const {
  static const auto none = [] {
    client::snapshot empty;
    empty.index(true);
    return empty;
  }();
  auto k = kinds_.find(of);
  return k == kinds_.end() ? none : k->second.objects;
}

void cache::file_selector(const resource& of, const kind& k, const api::object_ptr& o) const {
  auto key = key_of(o->meta);
  auto selector = k.selector(*this, of, o);
  const auto* filed = k.selectors.find(key);
  if (!selector)
    k.selectors.erase(key);
  else if (filed == nullptr || *filed != *selector)
    k.selectors.put(key, o->meta.ns, std::move(*selector));
}

void cache::add_selecting(const resource& of, selector_reader read, const api::metadata& who,
                          std::set<std::string>& keys) const {
  auto found = kinds_.find(of);
  if (found == kinds_.end())
    return;
  const auto& k = found->second;
  if (std::exchange(k.selector, read) == nullptr)
    for (const auto& o : k.objects.all())
      file_selector(of, k, o);
  k.selectors.matching(who.ns, who.labels, [&](const std::string& key) { keys.insert(key); });
}

std::shared_ptr<const void> cache::view_by(const resource& of, const api::object_ptr& o,
                                           client::view_reader read) const {
  if (!o)
    return nullptr;
  auto made = client::view_of(o, read);
  if (!made.thrown)
    return std::move(made.view);
  // The fault of an earlier version is of no interest any more.
  auto k = kinds_.find(of);
  if (k != kinds_.end() && (o.get() == at_hand_ || get(of, o->meta.ns, o->meta.name) == o)
      && k->second.unreadable.try_emplace(key_of(o->meta), read).second)
    faults_.push_back({of, o, std::move(*made.thrown)});
  return nullptr;
}

} // namespace troupe::control
