// Paths that a pod names below a directory of the node. The node works on them as root, and stored
// pods need not have passed today's validation.
#pragma once

#include "config/base/result.hpp"

#include <string_view>

namespace troupe::kubelet {

/// Fails with `invalid` when `path` is absolute, has `..` as a part, or holds a NUL. `what` is the
/// field's name, for the message.
result<void> check_below(std::string_view what, std::string_view path);

/// The same for a file of a configMap, secret, downwardAPI or projected volume, which also must not
/// be empty or begin with `..`: such names at the volume's top are the node's own.
result<void> check_file_path(std::string_view path);

} // namespace troupe::kubelet
