// Reads a table from the kernel without the elements that Services put there. nft 1.0.6 cannot: it
// fetches all elements even for a terse listing, which takes as long as loading them.
#pragma once

#include "netd/host/plain_netlink.hpp"
#include "netd/proxy/applier.hpp"

namespace troupe::netd {

/// Stays in the network namespace of its first call.
class frame_reader {
public:
  frame_reader();

  /// The table's flags, chains, rules, maps and sets, and the elements of `exempt`, as bytes that
  /// are only good for comparing. Fails if there is no such table.
  result<std::string> read(const proxy_options& o);

private:
  host::plain_netlink socket_;
};

} // namespace troupe::netd
