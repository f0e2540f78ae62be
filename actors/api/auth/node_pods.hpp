// From a node to its pods and their volumes, by indexes: the cost does not grow with the cluster.
#pragma once

#include "store/base/view.hpp"

#include <functional>
#include <string_view>

namespace troupe::authz {

/// Whether `test` holds for a pod of `ns` (empty: any) that is bound to `node` and is no mirror
/// pod.
bool any_pod_on(const store::view& view, std::string_view node, std::string_view ns,
                const std::function<bool(const store::record&)>& test);

/// Whether a CSI driver needs this Secret on the node, for a volume that one of its pods claims.
bool volumes_need_secret(const store::view& view, std::string_view node, std::string_view ns,
                         std::string_view name);

} // namespace troupe::authz
