// The templates that a StatefulSet or DaemonSet has had, as ControllerRevisions in the form that
// `kubectl rollout history` and `undo` read.
#pragma once

#include "actors/controllers/workload/parent.hpp"

#include <functional>
#include <set>

namespace troupe::workload {

/// On pods: which revision they were made of.
inline constexpr const char* revision_label = "controller-revision-hash";

struct controller_revision {
  api::metadata meta;
  std::int64_t number = 0;
  std::string pod_template; // canonical JSON; empty: its data has none

  static result<controller_revision> from(const api::object& o);
};

/// What StatefulSets and DaemonSets have in common.
struct revised_set {
  api::metadata meta;
  api::label_selector selector;
  std::string pod_template; // canonical JSON
  bool rolls = true;        // updateStrategy: RollingUpdate, or OnDelete
  std::int64_t min_ready_seconds = 0;
  std::int64_t history_limit = 10; // revisions that are kept though unused; negative: all
  std::int64_t collisions = 0;     // status.collisionCount
  std::string status;              // JSON

  static result<revised_set> from(const api::object& o);
};

struct observed_history {
  shared_views<controller_revision> all;              // the set's own, and orphans that it selects
  std::function<bool(const std::string& name)> taken; // by anybody's revision in the namespace
};

/// A set's revisions, oldest first.
using history = std::vector<const controller_revision*>;

/// The history, whose last revision has the set's template. Empty where that needs a write first,
/// which is then ordered. `hash_label`: where a new revision carries its hash.
history revise(const revised_set& set, const observed_history& seen, const char* hash_label,
               parent& by);

/// Deletes the oldest revisions beyond the set's limit, but not the last nor one that is `in_use`.
void prune(const revised_set& set, history all,
           const std::function<bool(const controller_revision&)>& in_use, parent& by);

} // namespace troupe::workload
