// The proxy as a process of its own, `troupe node-proxy`: one for each IP family. It outlives the
// node's program, like the DNS server. When a successor has taken its sockets it goes on until its
// last connection has ended.
#pragma once

#include "config/base/ip_range.hpp"
#include "netd/apart/handover.hpp"

namespace troupe::netd::userspace {

inline constexpr apart::kind process_kind{"node-proxy", "troupe-proxy", "the service proxy",
                                          "Services"};
/// For the program to call when its only argument is `process_kind.word`. Never returns once a node
/// has given it ways.
int run_process();

/// The socket at which a proxy meets its successor. Empty without a directory.
std::string meeting_in(const std::string& data_dir, ip_family family);
/// Ends the proxies of that node with their connections, and leaves the rules. None is no failure.
result<void> stop_proxies(const std::string& data_dir);

} // namespace troupe::netd::userspace
