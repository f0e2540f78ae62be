// A TUN device of the caller's network namespace that stays when nobody has it open.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/base/result.hpp"

#include <vector>

namespace troupe::host {

inline constexpr const char* tun_file = "/dev/net/tun";
inline constexpr int tun_route_protocol = 85; // unassigned in rtnetlink's list

/// Makes the device if it is not there. The caller closes the descriptor, which never blocks, and
/// reads or writes one IP packet at a time. Fails if another has the device open.
result<int> attach_tun(const std::string& name);

struct tun_shape {
  std::uint32_t mtu = 0;           // bytes
  std::vector<ip_range> addresses; // single ones; it has no others, but for link-local ones
  std::vector<ip_range> routed;    // into it, unless the main table has another route to the same
  bool operator==(const tun_shape&) const = default;
};
/// Also sets it up. False: it was so.
result<bool> shape_tun(const std::string& name, const tun_shape& wanted);

} // namespace troupe::host
