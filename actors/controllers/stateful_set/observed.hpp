// What the StatefulSet controller looks at.
#pragma once

#include "actors/controllers/workload/history.hpp"
#include "actors/controllers/workload/relapses.hpp"
#include "config/api/views/workload.hpp"

namespace troupe::stateful_set {

struct claim_template {
  std::string name; // also of the pods' volume
  std::string body; // JSON
};

struct view : workload::revised_set {
  std::int64_t replicas = 1;
  std::int64_t start = 0;     // the first ordinal
  std::int64_t partition = 0; // this many pods from `start` on keep the current revision
  views::share max_unavailable{1, false};
  bool ordered = true; // podManagementPolicy: OrderedReady, or Parallel
  std::string service{};
  api::string_map match_labels{}; // of the selector; claims get them
  std::vector<claim_template> claims{};
  std::set<std::string, std::less<>> claim_names{}; // of `claims`
  bool claims_go_with_set = false;   // whenDeleted: Delete
  bool claims_go_with_scale = false; // whenScaled: Delete
  std::string current_revision{};    // of the status

  static result<view> from(const api::object& o);

  bool wants(std::int64_t ordinal) const { return ordinal >= start && ordinal < start + replicas; }
  std::string pod_name(std::int64_t ordinal) const {
    return meta.name + '-' + std::to_string(ordinal);
  }
  /// Nullopt: none of its pods, or claims, has such a name.
  std::optional<std::int64_t> ordinal_of_pod(std::string_view name) const;
  std::optional<std::int64_t> ordinal_of_claim(std::string_view name) const;
};

struct observed {
  instant now{};
  const view& set;
  workload::shared_views<views::pod> pods; // its own, and orphans that it selects
  workload::observed_history revisions;
  std::map<std::string, api::object_ptr> claims; // by name; those that have an ordinal_of_claim
  const workload::relapses& ended;               // by pod name
  std::optional<failure> trouble{};
};

/// The set's own pods by ordinal.
using members = std::map<std::int64_t, const views::pod*>;

} // namespace troupe::stateful_set
