// What the DaemonSet controller looks at.
#pragma once

#include "actors/controllers/workload/history.hpp"
#include "actors/controllers/workload/relapses.hpp"
#include "config/api/views/node.hpp"
#include "config/api/views/scheduling.hpp"
#include "config/api/views/workload.hpp"

namespace troupe::daemon_set {

/// What a node is to a DaemonSet.
enum class fit : std::uint8_t {
  none,    // no pod may be there
  stays,   // a taint keeps new pods away; one that is there may stay
  belongs, // it is to have a pod
};

struct view : workload::revised_set {
  views::share max_unavailable{1, false};
  views::share max_surge{0, false};
  std::string tolerant_template{}; // JSON: the template with the tolerations that all daemons get
  views::pod_demand demand{};      // of that template

  static result<view> from(const api::object& o);

  fit fit_of(const views::node& node) const;
};

struct daemon : views::pod {
  std::string target{}; // the node that it is on or was made for; empty: none

  static result<daemon> from(const api::object& o);
};

class ledger;

struct observed {
  instant now{};
  std::uint64_t seed = 0; // of the names of new pods
  const view& set;
  workload::shared_views<daemon> pods; // its own, and orphans that it selects
  workload::shared_views<views::node> nodes;
  workload::observed_history revisions;
  const workload::relapses& ended; // by node name
  std::optional<failure> trouble{};
  /// Null, or all nodes and the set's own pods; then `nodes` is empty, and `pods` are the orphans.
  const ledger* sorted = nullptr;
};

} // namespace troupe::daemon_set
