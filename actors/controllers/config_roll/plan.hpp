// Rolls a Deployment, StatefulSet or DaemonSet that asks for it when the content of a ConfigMap or
// Secret that its pods use changes. What was last seen of each stands in an annotation of the
// workload, written together with the template: one change is one roll, whoever leads.
#pragma once

#include "actors/controllers/workload/parent.hpp"

#include <set>

namespace troupe::config_roll {

inline const workload::kind config_maps{control::of::config_maps, "ConfigMap"};
inline const workload::kind secrets{{"", "v1", "secrets"}, "Secret"};

/// Whether it has the annotation `troupe/roll-on-change: "true"`.
bool asks(const api::metadata& of);

/// A workload of any of the three kinds.
struct view {
  api::metadata meta;
  std::set<std::string> config_maps; // names, from volumes and from the environment
  std::set<std::string> secrets;

  static result<view> from(const api::object& o);
};

/// A ConfigMap or a Secret.
struct source {
  std::string name; // "ConfigMap/settings"
  revision version{};
  /// Of its content. A Secret's is salted with its uid, so that readers of the workload cannot try
  /// passwords against it.
  std::string digest;

  static result<source> from(const api::object& o);
};

struct observed {
  const workload::kind& what;
  const view& user;
  workload::shared_views<source> sources; // those of the user's that exist
};

/// A source that is seen for the first time, or is missing, rolls nothing.
[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::config_roll
