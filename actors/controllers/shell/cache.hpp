// What one controller knows of the cluster: the objects of the kinds it reads, as its informers
// told it, with the indexes that plans ask for. Views of objects are parsed once per version.
#pragma once

#include "actors/controllers/action.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <utility>

namespace troupe::control {

class cache {
public:
  explicit cache(std::vector<resource> reads);
  cache(cache&&) = default; // no copies: its indexes point into it
  cache& operator=(cache&&) = default;

  /// What became of one object. Null `now`: it is gone; null `before`: it is new.
  using change = std::function<void(const resource& of, const api::object_ptr& now,
                                    const api::object_ptr& before)>;

  /// All objects of a kind; those that are missing are gone.
  void whole(const resource& of, const std::vector<api::object_ptr>& all, const change& tell);
  void put(const resource& of, const api::object_ptr& o, const change& tell);
  void gone(const resource& of, const std::string& ns, const std::string& name, const change& tell);

  /// Another kind, of which nothing is told yet; or one less, whose objects are gone.
  void add(const resource& of) { kinds_.try_emplace(of); }
  void drop(const resource& of, const change& tell);

  /// Every kind was told of at least once.
  bool complete() const;
  bool reads(const resource& of) const { return kinds_.contains(of); }

  /// Null when there is none.
  api::object_ptr get(const resource& of, const std::string& ns, const std::string& name) const;
  std::vector<api::object_ptr> all(const resource& of) const;
  std::vector<api::object_ptr> in(const resource& of, const std::string& ns) const;
  /// Controlled by this owner. A reference from another namespace counts for nothing.
  std::vector<api::object_ptr> owned(const resource& of, const std::string& ns,
                                     const std::string& uid) const;
  /// Controlled by nobody: who might be adopted.
  std::vector<api::object_ptr> orphans(const resource& of, const std::string& ns) const;
  /// Bound to this node, which is not empty.
  std::vector<api::object_ptr> pods_on(const std::string& node) const;

  /// The view of one object; null: there is none, or it is unreadable.
  template <class View>
  std::shared_ptr<const View> shared_view(const resource& of, const api::object_ptr& o) const {
    return std::static_pointer_cast<const View>(memo_of(of, o, read_as<View>));
  }
  /// The readable views of all that this owner controls.
  template <class View>
  std::vector<std::shared_ptr<const View>> owned_views(const resource& of, const std::string& ns,
                                                       const std::string& uid) const {
    std::vector<std::shared_ptr<const View>> out;
    for (const auto& [key, e] : members(of, &kind::owned, ns + '/' + uid))
      if (const auto& v = memo_of(of, *e, read_as<View>))
        out.push_back(std::static_pointer_cast<const View>(v));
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
  using memo_ptr = std::shared_ptr<const void>;
  /// Makes a view of one type. A memo is handed only to a caller that names the reader that made
  /// it, so it is never taken for another type.
  using reader = memo_ptr (*)(const api::object&);
  struct entry {
    api::object_ptr object;
    mutable memo_ptr view{};
    mutable reader read_by = nullptr; // null: not read yet
    mutable bool threw = false;
  };
  using group = std::map<std::string_view, const entry*>; // some of a kind's objects
  using groups = std::map<std::string, group>;
  struct kind {
    bool told = false;
    std::map<std::string, entry> objects; // "namespace/name"
    groups owned;                         // by "namespace/controller's uid"
    groups orphans;                       // by namespace
    mutable std::optional<groups> bound;  // pods by node, from the first question on
  };

  template <class View> static memo_ptr read_as(const api::object& o) {
    auto parsed = View::from(o);
    if (!parsed)
      return nullptr;
    return std::make_shared<const View>(std::move(*parsed));
  }
  const memo_ptr& memo_of(const resource& of, const entry& e, reader read) const;
  memo_ptr memo_of(const resource& of, const api::object_ptr& o, reader read) const;
  /// Null: `o` is not the version that is held.
  const entry* entry_of(const resource& of, const api::object& o) const;
  /// Enters `e` into the group of `o`; null: takes `key` out of it.
  static void index(kind& k, std::string_view key, const api::object& o, const entry* e);
  /// Likewise by node.
  static void bind(const kind& k, std::string_view key, const api::object& o, const entry* e);
  static void file(groups& by, const std::string& under, std::string_view key, const entry* e);
  const group& members(const resource& of, groups kind::*by, const std::string& which) const;
  static std::vector<api::object_ptr> objects_of(const group& some);

  std::map<resource, kind> kinds_;
  mutable std::vector<fault> faults_;
};

inline std::string key_of(const std::string& ns, const std::string& name) {
  return ns + '/' + name;
}
inline std::string key_of(const api::metadata& m) { return key_of(m.ns, m.name); }
/// "namespace/name" apart again.
std::pair<std::string, std::string> parts_of(const std::string& key);

} // namespace troupe::control
