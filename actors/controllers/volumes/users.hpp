// Indexes that the controllers of storage keep beside their caches.
#pragma once

#include "config/api/object.hpp"

#include <set>

namespace troupe::persistent {

/// Names, filed under other names.
class filing {
public:
  void set(const std::string& under, const std::string& name, bool filed);
  /// Valid until the next change.
  const std::set<std::string>& of(const std::string& under) const;

private:
  std::map<std::string, std::set<std::string>> all_;
};

/// The names of the pods with a node that use a claim, under "namespace/claim".
class claim_users : public filing {
public:
  /// A pod is new, changed or gone. Answers the claims that it uses or used.
  std::set<std::string> change(const api::object_ptr& now, const api::object_ptr& before);
  /// Whether the pod, as `change` saw it last, may name a claim or have an ephemeral volume.
  bool may_claim(const api::object& pod) const { return claiming_.contains(pod.meta.uid); }

private:
  std::set<std::string> claiming_; // uids; a pod's volumes never change
};

} // namespace troupe::persistent
