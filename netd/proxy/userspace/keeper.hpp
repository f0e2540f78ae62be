// The driver of user-space mode: the nftables table, the shadow range, and the proxy's process.
#pragma once

#include "netd/proxy/applier.hpp"
#include "netd/proxy/userspace/orders.hpp"

namespace troupe::netd::userspace {

/// Changes nothing yet. The proxy's socket for its successor is in `data_dir`. This program must
/// call `run_process` (process.hpp).
result<std::unique_ptr<applier>> open_keeper(const proxy_options& options,
                                             const std::string& data_dir, proxy_limits limits = {});

} // namespace troupe::netd::userspace
