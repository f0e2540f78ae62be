// What the registrations of the workloads share: from the cache to what a plan observes.
#pragma once

#include "actors/controllers/shell/registration.hpp"
#include "actors/controllers/workload/history.hpp"

namespace troupe::workload {

/// The object of a key ("namespace/name"); null: it is gone.
template <class View>
std::shared_ptr<const View> view_at(const control::cache& c, const kind& what,
                                    const std::string& key) {
  auto [ns, name] = control::parts_of(key);
  return c.shared_view<View>(what.of, c.get(what.of, ns, name));
}

template <class View>
shared_views<View> views_of(const control::cache& c, const control::resource& of,
                            const std::vector<api::object_ptr>& objects) {
  shared_views<View> out;
  out.reserve(objects.size());
  for (const auto& o : objects)
    if (auto seen = c.shared_view<View>(of, o))
      out.push_back(std::move(seen));
  return out;
}

/// The objects without a controller that `owner` selects.
template <class View, class Owner>
shared_views<View> orphans_for(const control::cache& c, const kind& what, const Owner& owner) {
  return views_of<View>(c, what.of, c.orphans(what.of, owner.meta.ns, owner.selector));
}

/// The objects that `owner` controls or might adopt.
template <class View, class Owner>
shared_views<View> children_of(const control::cache& c, const kind& what, const Owner& owner) {
  auto out = orphans_for<View>(c, what, owner);
  for (auto& own : c.owned_views<View>(what.of, owner.meta.ns, owner.meta.uid))
    out.push_back(std::move(own));
  return out;
}

/// Valid while the cache and the set are.
inline observed_history history_of(const control::cache& c, const revised_set& set) {
  return {.all = children_of<controller_revision>(c, revisions, set),
          .taken = [&c, &set](const std::string& name) {
            return c.get(revisions.of, set.meta.ns, name) != nullptr;
          }};
}

/// Adds the keys that an object of `of` concerns: its own if it is one of `owners`, else its
/// controller's, else those of all that might adopt it. `o` may be null.
template <class Owner>
void add_concerned(const control::cache& c, const kind& owners, const control::resource& of,
                   const api::object_ptr& o, control::keys& due) {
  if (!o)
    return;
  if (of == owners.of) {
    due.insert(control::key_of(o->meta));
  } else if (const auto* owner = o->meta.controller()) {
    if (owner->kind == owners.name)
      due.insert(control::key_of(o->meta.ns, owner->name));
  } else {
    c.add_selecting(owners.of, control::cache::selector_of<Owner>, o->meta, due);
  }
}

/// A registration's `pause`, for a plan that looks at this many pods: about three times as long as
/// it takes, so that the largest workload uses a quarter of a thread.
inline duration pause_for(std::size_t pods) {
  constexpr std::size_t few = 500;
  return pods <= few ? duration{} : std::min<duration>(250ms, static_cast<int>(pods) * 5us);
}

/// A registration's `counts`: the pods that the key's object selects.
template <class Owner> auto selected_pods(const kind& owners) {
  return [&owners](const control::cache& c,
                   const std::string& key) -> std::optional<control::registration::count_again> {
    auto owner = view_at<Owner>(c, owners, key);
    if (!owner)
      return std::nullopt;
    return control::registration::count_again{
      .of = pods.of, .ns = owner->meta.ns, .selector = api::to_string(owner->selector)};
  };
}

} // namespace troupe::workload
