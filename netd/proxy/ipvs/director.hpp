// The driver of IPVS mode: the nftables table, the routing rules, and the virtual servers.
#pragma once

#include "netd/proxy/applier.hpp"
#include "netd/proxy/ipvs/kernel.hpp"

namespace troupe::netd::ipvs {

/// Changes nothing yet, and opens on a machine without IPVS too: see kernel::check. `in` is of the
/// options' family and of that scheduler.
result<std::unique_ptr<applier>> open_director(const proxy_options& options,
                                               const std::string& scheduler,
                                               std::unique_ptr<kernel> in);

} // namespace troupe::netd::ipvs
