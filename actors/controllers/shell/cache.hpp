// What one controller knows of the cluster: for each kind that it reads, the snapshot that its
// informer sent last. Objects, indexes and views are shared by all controllers of the process.
#pragma once

#include "actors/client/kept_views.hpp"
#include "actors/client/snapshot.hpp"
#include "actors/controllers/action.hpp"
#include "config/api/selector_index.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <utility>

namespace troupe::control {

class cache {
public:
  explicit cache(std::vector<resource> reads);

  /// What became of one object. Null `now`: it is gone; null `before`: it is new.
  using change = std::function<void(const resource& of, const api::object_ptr& now,
                                    const api::object_ptr& before)>;

  /// Takes over an informer's snapshot, then tells what differs from the one before. False: it did
  /// nothing, since this kind was changed by hand and the news is not `whole`. Where the two
  /// snapshots have to be compared, it tells of the first slice only.
  bool adopt(const resource& of, const client::snapshot_step& step, bool whole, const change& tell);
  /// Slices are left to tell. Until they are told, no kind may be adopted, changed or dropped.
  bool behind() const { return comparing_.has_value(); }
  /// Tells of the next slice.
  void catch_up(const change& tell);

  // Changes by hand, for news without a snapshot: replay, aggregated APIs, the debugger, tests.
  /// All objects of a kind; those that are missing are gone.
  void whole(const resource& of, const std::vector<api::object_ptr>& all, const change& tell);
  void put(const resource& of, const api::object_ptr& o, const change& tell);
  void gone(const resource& of, const std::string& ns, const std::string& name, const change& tell);

  /// Another kind, of which nothing is told yet; or one less, whose objects are gone.
  void add(const resource& of);
  void drop(const resource& of, const change& tell);

  /// Every kind was told of at least once, and no slice is left.
  bool complete() const { return untold_ == 0 && !behind(); }
  bool reads(const resource& of) const { return kinds_.contains(of); }

  /// Null when there is none.
  api::object_ptr get(const resource& of, const std::string& ns, const std::string& name) const {
    return held(of).get(ns, name);
  }
  std::vector<api::object_ptr> all(const resource& of) const { return held(of).all(); }
  std::vector<api::object_ptr> in(const resource& of, const std::string& ns) const {
    return held(of).in(ns);
  }
  /// Controlled by this owner. A reference from another namespace counts for nothing.
  std::vector<api::object_ptr> owned(const resource& of, const std::string& ns,
                                     const std::string& uid) const {
    return uid.empty() ? std::vector<api::object_ptr>{} : held(of).owned(ns, uid);
  }
  /// Controlled by nobody, and selected: who might be adopted.
  std::vector<api::object_ptr> orphans(const resource& of, const std::string& ns,
                                       const api::label_selector& by = {}) const {
    return held(of).selected(ns, by, true);
  }
  std::vector<api::object_ptr> selected(const resource& of, const std::string& ns,
                                        const api::label_selector& by) const {
    return held(of).selected(ns, by, false);
  }
  /// Bound to this node, which is not empty.
  std::vector<api::object_ptr> pods_on(const std::string& node) const {
    return held(of::pods).on_node(node);
  }

  /// An object's selector; nothing: it selects nothing, or is unreadable.
  using selector_reader = std::optional<api::label_selector> (*)(const cache&, const resource&,
                                                                 const api::object_ptr&);
  /// Adds the keys of the objects of `of` whose selector matches `who`, in its namespace. A cache
  /// must be asked with one and the same reader for each kind.
  void add_selecting(const resource& of, selector_reader read, const api::metadata& who,
                     std::set<std::string>& keys) const;
  /// The reader for kinds whose view has a member `selector`.
  template <class View>
  static std::optional<api::label_selector> selector_of(const cache& c, const resource& of,
                                                        const api::object_ptr& o) {
    auto seen = c.shared_view<View>(of, o);
    return seen ? std::optional{seen->selector} : std::nullopt;
  }

  /// The view of one object; null: there is none, or it is unreadable.
  template <class View>
  std::shared_ptr<const View> shared_view(const resource& of, const api::object_ptr& o) const {
    return std::static_pointer_cast<const View>(view_by(of, o, client::read_as<View>));
  }
  /// The readable views of all that this owner controls.
  template <class View>
  std::vector<std::shared_ptr<const View>> owned_views(const resource& of, const std::string& ns,
                                                       const std::string& uid) const {
    std::vector<std::shared_ptr<const View>> out;
    for (const auto& o : owned(of, ns, uid))
      if (auto v = shared_view<View>(of, o))
        out.push_back(std::move(v));
    return out;
  }
  /// A copy of it.
  template <class View>
  std::optional<View> view(const resource& of, const api::object_ptr& o) const {
    auto found = shared_view<View>(of, o);
    return found ? std::optional<View>{*found} : std::nullopt;
  }
  template <class View>
  std::vector<View> views(const resource& of, const std::vector<api::object_ptr>& objects) const {
    std::vector<View> out;
    out.reserve(objects.size());
    for (const auto& o : objects)
      if (auto v = view<View>(of, o))
        out.push_back(std::move(*v));
    return out;
  }

  /// An object whose view threw an exception; it counts as unreadable until it changes.
  struct fault {
    resource of;
    api::object_ptr object;
    std::string why;
  };
  /// Those that were met since the last call.
  std::vector<fault> take_faults() { return std::exchange(faults_, {}); }

private:
  struct kind {
    bool told = false;
    bool by_hand = false; // `objects` is not the informer's
    std::uint64_t serial = 0;
    client::snapshot objects;
    mutable std::map<std::string, client::view_reader> unreadable; // by key
    mutable selector_reader selector = nullptr;                    // null: nobody has asked
    mutable api::selector_index<std::string> selectors;
  };

  struct comparison {
    resource of;
    client::snapshot old;
    std::string from;
  };

  const client::snapshot& held(const resource& of) const;
  std::shared_ptr<const void> view_by(const resource& of, const api::object_ptr& o,
                                      client::view_reader read) const;
  void note_told(kind& k);
  void changed(const resource& of, kind& k, const api::object_ptr& now,
               const api::object_ptr& before, const change& tell);
  void file_selector(const resource& of, const kind& k, const api::object_ptr& o) const;

  std::map<resource, kind> kinds_;
  std::optional<comparison> comparing_;
  std::size_t untold_ = 0;
  const api::object* at_hand_ = nullptr; // being told of; the snapshot may have a later version
  mutable std::vector<fault> faults_;
};

inline std::string key_of(const std::string& ns, const std::string& name) {
  return ns + '/' + name;
}
inline std::string key_of(const api::metadata& m) { return key_of(m.ns, m.name); }
/// "namespace/name" apart again.
std::pair<std::string, std::string> parts_of(const std::string& key);

} // namespace troupe::control
