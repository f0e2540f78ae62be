// Huge pages: how many of which size a container or a pod may have, and emptyDirs made of them.
#pragma once

#include "actors/kubelet/pod/make.hpp"

namespace troupe::kubelet {

/// Bytes for every size that the node knows, by the kernel's name (2MB): those of `own`, else those
/// of `otherwise`, else 0.
std::map<std::string, std::int64_t> page_limits(const amounts& own, const amounts& otherwise,
                                                const node_facts& node);

/// Makes `to` a hugetlbfs as large as what the pod asks for. Fails unless the volume's medium and
/// the pod's resources name exactly one size.
result<void> back_with_pages(const pod& p, const volume& v, runtime::directory_to_make& to);

} // namespace troupe::kubelet
