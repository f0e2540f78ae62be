// The cluster's Services, as far as they make variables or lead to a pod. Pure.
#pragma once

#include "actors/kubelet/pod/environment.hpp"
#include "config/api/request.hpp"
#include "config/base/persistent_set.hpp"

namespace troupe::kubelet {

/// A copy costs nothing, and may be read on another thread while the original changes.
class known_services {
public:
  /// `whole`: the events name all Services there are.
  void apply(const std::vector<api::event>& events, bool whole);
  /// default/kubernetes, and those of the pod's namespace if it wants them; by namespace and name.
  [[nodiscard]] std::vector<service> of(const pod& p) const;
  /// The newest version among the Services whose rules follow this pod; nothing: there is none.
  [[nodiscard]] std::optional<revision> leading_to(const api::metadata& pod) const;

private:
  struct known {
    std::string key; // "namespace/name"
    service is;
    revision version{};
    api::string_map selector{}; // empty: no rule follows its pods
    std::string filed{};        // "namespace label=value name", by one label of the selector
  };
  using entry = std::shared_ptr<const known>;
  template <std::string known::*Key> struct key_of {
    std::string_view operator()(const entry& e) const { return (*e).*Key; }
  };

  void file_selector(known& made, const api::string_map& selector) const;

  persistent_set<entry, key_of<&known::key>> all_;
  persistent_set<entry, key_of<&known::filed>> selecting_;
};

} // namespace troupe::kubelet
