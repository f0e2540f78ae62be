// What containerd's own services tell of layers, and CRI does not: where they lie, and which are on
// their way. Other runtimes answer reason::method_not_allowed.
#pragma once

#include "runtime/base/driver.hpp"
#include "runtime/cri/client.hpp"

namespace troupe::cri {

struct containerd_line {
  calls& through;
  std::shared_ptr<grpc::Channel> channel;
  duration limit; // of each call
};

/// A container that is never started: it keeps the image's layers until its sandbox is removed.
/// Its labels find it again; none of them is a pod's, so no inventory shows it.
runtime::container_config holder_of(const runtime::image_to_hold& what);

/// The directories of a container's root, the top one first.
void ask_layers(const containerd_line& line, const std::string& container_id,
                runtime::reply<std::vector<std::string>> to);

void ask_downloads(const containerd_line& line, runtime::reply<runtime::downloads> to);

} // namespace troupe::cri
