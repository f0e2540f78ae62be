// The HTTP proxy through which a node's own containerd pulls images. A service gets nothing of the
// environment in which it was installed, so the variables are kept in DATA_DIR/proxy.env.
#pragma once

#include "config/base/result.hpp"
#include "config/settings/node.hpp"

namespace troupe::program {

/// Saves this process's HTTP_PROXY, HTTPS_PROXY and NO_PROXY, in either case. False: it has no
/// proxy, and the file stays as it is.
result<bool> save_proxy(const std::string& data_dir);

/// Sets them, unless the environment names a proxy itself. Only while there is one thread.
void use_saved_proxy(const settings::node& with);

} // namespace troupe::program
