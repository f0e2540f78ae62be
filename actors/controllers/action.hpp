// What a plan may order. Actions are comparable values: tests compare whole plans, and the
// performer is the only one that turns them into API requests.
//
// Every write is a create, a patch or a delete with preconditions: no field that a controller does
// not know is ever lost. The one exception is what the API takes only whole (namespaces/finalize).
#pragma once

#include "config/api/request.hpp"

#include <initializer_list>
#include <variant>
#include <vector>

namespace troupe::control {

/// A kind as the API's path names it.
struct resource {
  std::string group; // "" for core
  std::string version;
  std::string plural;
  auto operator<=>(const resource&) const = default;
};

namespace of {
inline const resource pods{"", "v1", "pods"};
inline const resource nodes{"", "v1", "nodes"};
inline const resource namespaces{"", "v1", "namespaces"};
inline const resource services{"", "v1", "services"};
inline const resource endpoints{"", "v1", "endpoints"};
inline const resource config_maps{"", "v1", "configmaps"};
inline const resource service_accounts{"", "v1", "serviceaccounts"};
inline const resource replication_controllers{"", "v1", "replicationcontrollers"};
inline const resource replica_sets{"apps", "v1", "replicasets"};
inline const resource deployments{"apps", "v1", "deployments"};
inline const resource endpoint_slices{"discovery.k8s.io", "v1", "endpointslices"};
inline const resource disruption_budgets{"policy", "v1", "poddisruptionbudgets"};
inline const resource leases{"coordination.k8s.io", "v1", "leases"};
} // namespace of

/// Which object is meant. With a uid or a version, only that very object in that very state.
struct target {
  resource of;
  std::string ns; // empty: cluster-scoped
  std::string name;
  std::string uid{};                 // empty: whichever has the name
  std::optional<revision> version{}; // as the plan saw it: whoever wrote in between wins (409)
  bool operator==(const target&) const = default;
};

struct create {
  resource of;
  std::string ns;
  std::string name;          // also in the body; of a subresource: whose
  std::string body;          // compact JSON
  std::string subresource{}; // binding, eviction, token
  bool operator==(const create&) const = default;
};

struct patch {
  target at;
  std::string body;          // compact JSON
  std::string subresource{}; // status, scale
  api::patch_type how = api::patch_type::merge;
  bool operator==(const patch&) const = default;
};

/// A PUT on a subresource that takes nothing else.
struct replace {
  target at;
  std::string subresource;
  std::string body;
  bool operator==(const replace&) const = default;
};

struct remove {
  target at;
  api::propagation propagate = api::propagation::background;
  std::optional<std::int64_t> grace{}; // seconds; unset: the object's own
  bool operator==(const remove&) const = default;
};

/// Every object of a resource in a namespace. (deletecollection)
struct remove_all {
  resource of;
  std::string ns;
  bool operator==(const remove_all&) const = default;
};

/// An Event for those who look: `kubectl describe`.
struct emit {
  enum class kind : std::uint8_t { normal, warning };
  target about;
  std::string api_version; // of `about`
  std::string object_kind;
  kind what = kind::normal;
  std::string reason; // CamelCase, Kubernetes' words
  std::string message;
  bool operator==(const emit&) const = default;
};

/// Plan this key again after a while, whatever happens in between.
struct again {
  duration after{};
  bool operator==(const again&) const = default;
};

using action = std::variant<create, patch, replace, remove, remove_all, emit, again>;
/// Performed in order and ended by the first failure (the key is then planned again); creates and
/// deletes next to each other may overlap. An emit is sent only when the write before it succeeded.
///
/// It is bounded, whatever the sizes in an object multiply to: once it is `full`, it takes no more
/// writes, and the key is planned again when these are done. So a plan must be right when it is cut
/// after any write, as it must be for a failure; a loop that builds large bodies stops when it is
/// full.
class actions {
public:
  static constexpr std::size_t most_writes = 2048;
  /// Of the bodies of all writes; the last may reach beyond it.
  static constexpr std::size_t most_bytes = std::size_t{4} << 20;
  /// Further Events are dropped.
  static constexpr std::size_t most_events = 1024;
  /// Of an Event's message, in bytes; a longer one is cut.
  static constexpr std::size_t longest_message = 1024;

  using value_type = action;
  actions() = default;
  actions(std::initializer_list<action> all);

  /// Of several `again`, the soonest is kept.
  void push_back(action a);
  void append(actions more);
  /// Drops all from this position on.
  void cut(std::size_t from);

  bool full() const { return writes_ >= most_writes || bytes_ >= most_bytes; }
  std::size_t writes() const { return writes_; }
  std::size_t bytes() const { return bytes_; }

  bool empty() const { return all_.empty(); }
  std::size_t size() const { return all_.size(); }
  const action& operator[](std::size_t i) const { return all_[i]; }
  const action& at(std::size_t i) const { return all_.at(i); }
  const action& front() const { return all_.front(); }
  const action& back() const { return all_.back(); }
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  auto begin() { return all_.begin(); }
  auto end() { return all_.end(); }
  bool operator==(const actions& other) const;

private:
  std::vector<action> all_;
  std::size_t writes_ = 0;
  std::size_t bytes_ = 0;
  std::size_t events_ = 0;
  std::optional<std::size_t> again_at_;
  bool dropped_ = false; // a write; what is said after it would be untrue
};

/// What `o` is called when somebody writes about it. `exactly`: only in the state that was seen.
target at(const resource& of, const api::metadata& meta);
target exactly(const resource& of, const api::metadata& meta);

/// Adds an owner reference that makes `owner` the controller; `version` and `kind` are the owner's.
api::owner controlled_by(const api::metadata& owner, std::string api_version, std::string kind);

} // namespace troupe::control
