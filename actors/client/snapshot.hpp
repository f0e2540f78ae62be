// All objects of one kind at one moment, with their indexes (config/api/indexes.hpp). A copy costs
// nothing and never changes, so an informer hands one to all its subscribers (docs/adr/0042).
#pragma once

#include "config/api/indexes.hpp"
#include "config/base/persistent_set.hpp"

#include <array>
#include <functional>

namespace troupe::client {

class shelved; // shelf.hpp

/// Every list that it answers is in the order of "namespace/name".
class snapshot {
public:
  using objects = std::vector<api::object_ptr>;
  /// So many objects are indexed or compared in one message.
  static constexpr std::size_t slice = 1024;

  /// Builds the indexes, which the functions marked "indexed" need, and keeps them from now on.
  /// All kinds are indexed by owner; `pods` also by node and label.
  void index(bool pods);
  /// The same for one more slice. True: all are indexed. Objects may change between the calls.
  bool index_slice(bool pods);
  [[nodiscard]] bool indexed() const { return indexed_; }
  [[nodiscard]] std::size_t size() const { return objects_.size(); }

  /// Null `now`: it is gone; null `before`: it is new.
  using difference = std::function<void(const api::object_ptr& now, const api::object_ptr& before)>;
  /// Tells how one slice of names differs from `old`. Answers `from` for the next; nothing: that was
  /// the last. The first is from "". An object that both share is not parsed.
  [[nodiscard]] std::optional<std::string> compare_slice(const snapshot& old, std::string_view from,
                                                         const difference& tell) const;

  /// Adds or replaces an object. Answers the one that it replaces; null: none. `packable`: `o` was
  /// parsed from its body, so that only its bytes need be kept while nobody uses it.
  api::object_ptr put(const api::object_ptr& o, bool packable = false);
  /// Answers what it removed; null: nothing.
  api::object_ptr erase(std::string_view ns, std::string_view name);

  /// Null when there is none.
  [[nodiscard]] api::object_ptr get(std::string_view ns, std::string_view name) const;
  [[nodiscard]] objects all() const { return starting_with({}); }
  [[nodiscard]] objects in(std::string_view ns) const;
  /// Indexed. Controlled by this owner; with an empty `uid`, by nobody.
  [[nodiscard]] objects owned(std::string_view ns, std::string_view uid) const;
  /// Indexed, pods only.
  [[nodiscard]] objects on_node(std::string_view node) const;
  /// Indexed. Those of `ns` that the selector matches; `orphans`: only those without a controller.
  [[nodiscard]] objects selected(std::string_view ns, const api::label_selector& by,
                                 bool orphans) const;

private:
  using name_ptr = std::shared_ptr<const std::string>;
  struct by_name {
    std::string_view operator()(const name_ptr& name) const { return *name; }
    template <class T> std::string_view operator()(const T& named) const { return *named.name; }
  };
  struct entry {
    name_ptr name; // "namespace/name"
    std::shared_ptr<shelved> object;
  };
  /// Groups hold names, so a new version that stays in its groups does not touch them.
  struct group {
    name_ptr name; // its key in the index
    persistent_set<name_ptr, by_name> members;
  };
  using groups = persistent_set<group, by_name>;
  enum filing : std::uint8_t { by_owner, by_node, owned_by_label, orphans_by_label, filings };

  [[nodiscard]] std::vector<std::string> keys_of(filing in, const api::object* o) const;
  [[nodiscard]] bool is_filed(const std::string& name) const { return indexed_ || name < unfiled_; }
  void refile(const name_ptr& name, const api::object* before, const api::object* now);
  [[nodiscard]] objects starting_with(std::string_view prefix) const;
  void add_members(filing in, std::string_view key, objects& to) const;
  /// The keys of one required label, under which the fewest are filed.
  [[nodiscard]] const std::vector<std::string>&
  narrowest(filing in, const std::vector<std::vector<std::string>>& choices) const;

  persistent_set<entry, by_name> objects_;
  std::array<groups, filings> indexes_;
  std::string unfiled_; // the first name that index_slice() has not reached
  bool indexed_ = false;
  bool pods_ = false;
};

/// From one snapshot of an informer to its next.
struct snapshot_step {
  struct change {
    api::object_ptr now;    // null: it is gone
    api::object_ptr before; // null: it is new
  };
  snapshot after;
  std::uint64_t serial = 0;    // one more than that of the step before, unless the news is whole
  std::vector<change> changes; // in order; none with whole news
};

} // namespace troupe::client
