// What a node tells its proxy. Pure.
#pragma once

#include "netd/model/way.hpp"

#include <map>
#include <set>

namespace troupe::netd::userspace {

/// The range that stands for the pods within this machine: theirs, with other first bits. The
/// proxy listens at its first address, which is no pod's. It connects from a pod's shadow address,
/// and the rules make that the pod's own. `pods` has a prefix of at least 8 bits.
ip_range shadow_of(ip_range pods);

/// The proxy's own packets have this firewall mark, and are not led to Services.
inline constexpr std::uint32_t own_mark = 0x55000000;

struct way_change {
  protocol over = protocol::tcp;
  endpoint at; // without an address: any of this node
  bool masquerade = false;
  std::uint32_t sticky_seconds = 0;
  std::vector<endpoint> gone{};
  std::vector<endpoint> added{}; // a way ends with its last endpoint
  bool operator==(const way_change&) const = default;
};

struct proxy_limits {
  std::size_t connections = 32'768; // fewer if the process may not open twice as many files
  std::size_t sessions = 16'384;
  std::uint32_t session_seconds = 120; // without a datagram either way
  bool operator==(const proxy_limits&) const = default;
};

/// The proxy answers each with one byte once it holds.
struct order {
  std::vector<way_change> changes{};
  // Only in the first, whose changes are all ways:
  std::string pods{};
  std::string meeting{};
  proxy_limits limits{};
  bool operator==(const order&) const = default;
};
/// With its length in front.
std::string packed(order what);
/// Without the length.
order unpacked(std::string_view bytes);

/// The ways that the proxy must serve, and how they differ from what it was told.
class told_ways {
public:
  /// From now on this is the way at its address and port. Without endpoints there is none.
  void put(protocol over, const way& to, std::uint32_t sticky_seconds);
  /// The proxy knows nothing.
  void lost();

  struct changes {
    std::vector<way_change> before; // the rules change
    std::vector<way_change> after;  // the ways that have ended
  };
  /// They count as told.
  changes take_changes();

private:
  using key = std::pair<protocol, endpoint>;
  struct entry {
    endpoint_set wanted;
    endpoint_set told;
    bool masquerade = false;
    std::uint32_t sticky_seconds = 0;
  };
  std::map<key, entry> all_;
  std::set<key> touched_;
};

} // namespace troupe::netd::userspace
