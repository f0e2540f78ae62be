// Who owns whom, across all resources, kept up to date from the informers' news. Only ids: what a
// decision needs of an object is looked up when it is made.
#pragma once

#include "actors/controllers/action.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>

namespace troupe::collector {

/// Where an object is.
struct identity {
  control::resource of;
  std::string ns;
  std::string name;
  std::string uid;
  auto operator<=>(const identity&) const = default;
};

struct kind_info {
  control::resource of;
  bool namespaced = false;
};
/// How kinds in owner references map to resources; nullopt: nobody serves that kind (yet).
using kind_map =
  std::function<std::optional<kind_info>(std::string_view api_version, std::string_view kind)>;

enum class owner_state : std::uint8_t {
  solid,   // exists, and its deletion waits for nobody
  waiting, // is being deleted in the foreground: waits for its dependents
  absent,  // does not exist
  unknown, // not seen yet: `questions` names it
  foreign, // is in another namespace than this object, and so counts as absent
  invalid, // is namespaced and this object is not: it cannot be looked up, and the object stays
};

class graph {
public:
  explicit graph(kind_map kinds) : kinds_(std::move(kinds)) {}

  // -- news -------------------------------------------------------------------
  void put(const control::resource& of, const api::metadata& meta);
  void gone(const std::string& uid);
  /// It is shown no more, but may exist: `questions` names it if it owns anything.
  void lost(const std::string& uid);
  /// The answer to a question: a linearizable get did not find this uid there. It says nothing of
  /// references that name the same uid in another place.
  void absent(const identity& who);
  /// Objects with an owner of a kind that nobody served, once: `put` them again when kinds came.
  std::vector<identity> with_unknown_kinds();

  // -- what to do -------------------------------------------------------------
  /// An object whose plan may have changed; each is named once per change.
  std::optional<identity> next();
  /// Owners that were named but not seen: ask the API for each, once.
  std::vector<identity> questions();

  // -- what a plan reads ------------------------------------------------------
  /// Its resource; null: no informer shows it.
  const control::resource* shown(const std::string& uid) const;
  owner_state state_of(const api::metadata& dependent, const api::owner& owner) const;
  std::vector<identity> dependents(const std::string& uid) const;
  bool has_dependents(const std::string& uid) const;
  /// A dependent that exists and holds up the owner's foreground deletion.
  bool blocked(const std::string& uid) const;
  /// A dependent waits for its own dependents: perhaps a circle.
  bool dependent_waits(const std::string& uid) const;
  std::size_t size() const { return by_uid_.size(); }

private:
  using id = std::uint32_t;
  struct edge {
    id owner = 0;
    bool blocks = false;
    bool operator==(const edge&) const = default;
  };
  /// What only owners have.
  struct estate {
    std::set<id> dependents;
    std::map<std::string, bool> sought; // where it is asked for; true: not found there
  };
  /// There is one for each object of the cluster, so it is small.
  struct entry {
    const std::string* uid = nullptr; // its key in `by_uid_`
    std::string place;                // its namespace, then its name
    std::vector<edge> owners;
    std::unique_ptr<estate> owns;          // null: nobody has named it
    const control::resource* of = nullptr; // in `resources_`; null: it was never seen
    std::uint16_t ns_size = 0;
    bool seen = false;   // some informer shows it
    bool absent = false; // it was seen, and is gone
    bool deleting = false;
    bool foreground = false;
    bool orphans = false;
    bool dirty = false;

    [[nodiscard]] std::string_view ns() const { return std::string_view{place}.substr(0, ns_size); }
    [[nodiscard]] identity who() const;
    [[nodiscard]] const std::set<id>& dependents() const;
    estate& as_owner();
  };

  id find(const std::string& uid);
  void seek(id n, const identity& where);
  void touch(id n);
  void touch_dependents(id n);
  void link(id n, std::vector<edge> owners);
  void drop_if_unused(id n);

  kind_map kinds_;
  std::unordered_map<std::string, id> by_uid_;
  std::vector<std::unique_ptr<entry>> nodes_; // null: free
  std::set<control::resource> resources_;
  std::vector<id> free_;
  std::deque<id> dirty_;
  std::vector<identity> unseen_;   // to be asked for
  std::set<std::string> unplaced_; // uids: see with_unknown_kinds
};

} // namespace troupe::collector
