// Image archives into a node's containerd, for machines without a registry.
#pragma once

#include "config/base/result.hpp"
#include "config/settings/node.hpp"

#include <stop_token>

namespace troupe::program {

/// A docker or OCI archive, into the containerd that this node runs on. Blocks until it is there,
/// or until `stop`; a failure has the words of `ctr`.
result<void> import_archive(const settings::node& with, const std::string& file,
                            const std::stop_token& stop = {});

/// Every archive in DATA_DIR/images, by name. Each failure is a line in the log.
void import_directory(const settings::node& with, const std::stop_token& stop);

} // namespace troupe::program
