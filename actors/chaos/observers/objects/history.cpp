#include "actors/chaos/observers/objects/history.hpp"

#include <algorithm>
#include <set>

namespace troupe::chaos::objects {

history::history(std::span<const kind> kinds) {
  for (auto k : kinds)
    through_[k] = {};
}

void history::put(const seen_ptr& o, step& into) {
  auto& place = latest_.of(o->kind)[{o->meta.ns, o->meta.name}];
  if (place && place->meta.uid != o->meta.uid)
    into.changes.push_back({std::exchange(place, nullptr), nullptr});
  if (!place || place->meta.version != o->meta.version)
    into.changes.push_back({std::exchange(place, o), o});
}

void history::listed(kind k, const std::vector<seen_ptr>& all, revision as_of, instant at) {
  step out{.changes = {}, .at = at, .exact = false, .first = through(k) == revision{}};
  std::set<std::string_view> there;
  for (const auto& o : all)
    there.insert(o->meta.uid);
  std::erase_if(latest_.of(k), [&](const auto& entry) {
    if (there.contains(entry.second->meta.uid))
      return false;
    out.changes.push_back({entry.second, nullptr});
    return true;
  });
  for (const auto& o : all)
    put(o, out);
  reached(k, as_of);
  blurred_ = std::max(blurred_, through(k));
  waiting_.emplace(through(k), std::move(out));
}

void history::changed(const seen_ptr& o, bool gone, instant at) {
  if (o->meta.version <= through(o->kind))
    return;
  step out{.changes = {}, .at = at};
  auto& shelf = latest_.of(o->kind);
  if (!gone) {
    put(o, out);
  } else if (auto old = shelf.extract({o->meta.ns, o->meta.name})) {
    out.changes.push_back({std::move(old.mapped()), nullptr});
  }
  reached(o->kind, o->meta.version);
  waiting_.emplace(o->meta.version, std::move(out));
}

void history::reached(kind k, revision up_to) { through_[k] = std::max(through(k), up_to); }

void history::flush() {
  blurred_ = fastest();
  for (auto& [k, through] : through_)
    through = blurred_;
}

std::optional<step> history::next() {
  if (waiting_.empty())
    return {};
  const auto version = waiting_.begin()->first;
  if (version > slowest()) {
    if (waiting_.size() <= most_waiting)
      return {};
    blurred_ = std::max(blurred_, version);
  }
  auto out = std::move(waiting_.extract(waiting_.begin()).mapped());
  out.exact = out.exact && version > blurred_;
  return out;
}

revision history::slowest() const {
  return std::ranges::min_element(through_, {}, [](const auto& t) { return t.second; })->second;
}

revision history::fastest() const {
  return std::ranges::max_element(through_, {}, [](const auto& t) { return t.second; })->second;
}

} // namespace troupe::chaos::objects
