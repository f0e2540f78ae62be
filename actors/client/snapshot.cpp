#include "actors/client/snapshot.hpp"

#include "actors/client/shelf.hpp"
#include "config/base/effort.hpp"

#include <algorithm>

namespace troupe::client {
namespace {

std::string name_in(std::string_view ns, std::string_view name) {
  std::string out;
  out.reserve(ns.size() + 1 + name.size());
  return out.append(ns).append("/").append(name);
}

std::string_view controller_of(const api::object& o) {
  const auto* owner = o.meta.controller();
  return owner != nullptr ? std::string_view{owner->uid} : std::string_view{};
}

} // namespace

void snapshot::index(bool pods) {
  while (!index_slice(pods)) {
  }
}

bool snapshot::index_slice(bool pods) {
  if (indexed_)
    return true;
  pods_ = pods;
  std::size_t filed = 0;
  objects_.each(std::exchange(unfiled_, {}), [&](const entry& e) {
    if (filed == slice) {
      unfiled_ = *e.name;
      return false;
    }
    ++filed;
    refile(e.name, nullptr, e.object->get().get());
    return true;
  });
  effort::visited(filed);
  indexed_ = unfiled_.empty();
  return indexed_;
}

std::optional<std::string> snapshot::compare_slice(const snapshot& old, std::string_view from,
                                                   const difference& tell) const {
  auto ahead = [from](const snapshot& in) { // one more than a slice can take, and a null
    std::vector<const entry*> out;
    in.objects_.each(from, [&](const entry& e) {
      out.push_back(&e);
      return out.size() <= slice;
    });
    out.push_back(nullptr);
    return out;
  };
  const auto ours = ahead(*this);
  const auto theirs = ahead(old);
  for (std::size_t done = 0, i = 0, k = 0; ours[i] != nullptr || theirs[k] != nullptr; ++done) {
    const bool is = ours[i] != nullptr && (theirs[k] == nullptr || *ours[i]->name <= *theirs[k]->name);
    const bool was = !is || (theirs[k] != nullptr && *ours[i]->name == *theirs[k]->name);
    if (done == slice)
      return *(is ? ours[i] : theirs[k])->name;
    effort::visited();
    auto* kept_now = is ? ours[i++]->object.get() : nullptr;
    auto* kept_before = was ? theirs[k++]->object.get() : nullptr;
    if (kept_now == kept_before)
      continue;
    auto now = is ? kept_now->get() : nullptr;
    auto before = was ? kept_before->get() : nullptr;
    if (!now || !before || now->meta.version != before->meta.version
        || now->meta.uid != before->meta.uid)
      tell(now, before);
  }
  return std::nullopt;
}

std::vector<std::string> snapshot::keys_of(filing in, const api::object* o) const {
  if (o == nullptr || (in != by_owner && !pods_))
    return {};
  if (in == by_owner || in == by_node)
    return api::index_keys(in == by_owner ? api::index::owner : api::index::node, *o);
  if ((in == orphans_by_label) != controller_of(*o).empty())
    return {};
  return api::index_keys(api::index::label, *o);
}

void snapshot::refile(const name_ptr& name, const api::object* before, const api::object* now) {
  const bool same_head = before != nullptr && now != nullptr
                         && controller_of(*before) == controller_of(*now)
                         && before->meta.labels == now->meta.labels;
  for (auto in : {by_owner, by_node, owned_by_label, orphans_by_label}) {
    if (same_head && in != by_node)
      continue;
    auto& index = indexes_[in];
    auto left = keys_of(in, before);
    auto joined = keys_of(in, now);
    for (const auto& key : left) {
      if (std::ranges::binary_search(joined, key))
        continue;
      auto changed = *index.find(key);
      changed.members.erase(*name);
      changed.members.empty() ? index.erase(key) : index.put(std::move(changed));
    }
    for (const auto& key : joined) {
      if (std::ranges::binary_search(left, key))
        continue;
      const auto* found = index.find(key);
      auto changed =
        found != nullptr ? *found : group{std::make_shared<const std::string>(key), {}};
      changed.members.put(name);
      index.put(std::move(changed));
    }
  }
}

api::object_ptr snapshot::put(const api::object_ptr& o, bool packable) {
  auto key = name_in(o->meta.ns, o->meta.name);
  const auto* found = objects_.find(key);
  auto name = found != nullptr ? found->name : std::make_shared<const std::string>(std::move(key));
  auto was = found != nullptr ? found->object->get() : nullptr;
  objects_.put({name, std::make_shared<shelved>(o, packable)});
  if (is_filed(*name))
    refile(name, was.get(), o.get());
  return was;
}

api::object_ptr snapshot::erase(std::string_view ns, std::string_view name) {
  const auto* found = objects_.find(name_in(ns, name));
  if (found == nullptr)
    return nullptr;
  auto key = found->name;
  auto was = found->object->get();
  objects_.erase(*key);
  if (is_filed(*key))
    refile(key, was.get(), nullptr);
  return was;
}

api::object_ptr snapshot::get(std::string_view ns, std::string_view name) const {
  effort::visited();
  const auto* found = objects_.find(name_in(ns, name));
  return found != nullptr ? found->object->get() : nullptr;
}

snapshot::objects snapshot::starting_with(std::string_view prefix) const {
  objects out;
  objects_.each(prefix, [&](const entry& e) {
    if (!e.name->starts_with(prefix))
      return false;
    out.push_back(e.object->get());
    return true;
  });
  effort::visited(out.size());
  return out;
}

snapshot::objects snapshot::in(std::string_view ns) const { return starting_with(name_in(ns, {})); }

void snapshot::add_members(filing in, std::string_view key, objects& to) const {
  invariant(indexed_, "an index was read that nobody had asked for");
  const auto* found = indexes_[in].find(key);
  if (found == nullptr)
    return;
  effort::visited(found->members.size());
  found->members.each({}, [&](const name_ptr& name) {
    to.push_back(objects_.find(*name)->object->get());
    return true;
  });
}

snapshot::objects snapshot::owned(std::string_view ns, std::string_view uid) const {
  objects out;
  add_members(by_owner, api::owner_key(ns, uid), out);
  return out;
}

snapshot::objects snapshot::on_node(std::string_view node) const {
  objects out;
  add_members(by_node, node, out);
  return out;
}

const std::vector<std::string>&
snapshot::narrowest(filing in, const std::vector<std::vector<std::string>>& choices) const {
  return *std::ranges::min_element(choices, {}, [&](const std::vector<std::string>& keys) {
    std::size_t filed = 0;
    for (const auto& key : keys)
      if (const auto* found = indexes_[in].find(key))
        filed += found->members.size();
    return filed;
  });
}

snapshot::objects snapshot::selected(std::string_view ns, const api::label_selector& by,
                                     bool orphans) const {
  objects out;
  if (by.nothing)
    return out;
  if (auto choices = api::required_keys(ns, by); pods_ && !choices.empty()) {
    for (auto filed : {orphans_by_label, owned_by_label})
      if (filed == orphans_by_label || !orphans)
        for (const auto& key : narrowest(filed, choices))
          add_members(filed, key, out);
    std::ranges::sort(out, {}, [](const auto& o) -> const std::string& { return o->meta.name; });
  } else {
    out = orphans ? owned(ns, {}) : in(ns);
  }
  std::erase_if(out, [&](const auto& o) { return !by.matches(o->meta.labels); });
  return out;
}

} // namespace troupe::client
