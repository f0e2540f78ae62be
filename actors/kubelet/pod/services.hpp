// The cluster's Services, as far as they make variables. Pure.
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

private:
  using entry = std::shared_ptr<const std::pair<std::string, service>>; // by "namespace/name"
  struct key_of {
    std::string_view operator()(const entry& e) const { return e->first; }
  };
  persistent_set<entry, key_of> all_;
};

} // namespace troupe::kubelet
