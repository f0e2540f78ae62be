// Network interfaces of this process's network namespace, by rtnetlink.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace troupe::host {

/// All calls act in the caller's network namespace and fail with the kernel's reason.

/// Makes a bridge with an address ("10.99.0.1/24") and sets it up. Fails if the name is taken.
/// `hardware`: its MAC address; empty: any.
result<void> create_bridge(const std::string& name, const std::string& cidr,
                           const std::string& hardware = {});

/// Makes a pair: `name` here, attached to `bridge` and up; `peer` in the namespace of process
/// `pid`. The peer's hardware address depends on `name` alone: made again, it is known to its
/// neighbours, who would else send to the old one until they find out (5 to 8 s, RFC 4861's
/// states as Linux uses them for ARP).
result<void> create_veth(const std::string& name, const std::string& bridge,
                         const std::string& peer, pid_t pid);

/// Makes `name` a port of the bridge, which may send packets back to where they came from. One that
/// is its port already stays as it is: false.
result<bool> attach(const std::string& name, const std::string& bridge);

/// Removes the interface (a veth's peer goes with it). No such interface is no failure.
result<void> delete_link(const std::string& name);

result<void> set_up(const std::string& name);
result<void> set_down(const std::string& name);

/// Adds an address such as "10.99.0.11/24"; one that is there already is no failure. An IPv6
/// address can be used at once: there is no duplicate address detection.
result<void> add_address(const std::string& name, const std::string& cidr);

/// For an interface that only pods are behind, before it is up: it takes no router advertisements,
/// and its link-local address needs no duplicate address detection.
void quiet_ipv6(const std::string& name);

result<void> set_mtu(const std::string& name, std::uint32_t bytes);
/// Bytes; 0: there is no such interface.
std::uint32_t mtu_of(const std::string& name);

bool link_exists(const std::string& name);
/// It exists and was set up, with or without a carrier.
bool is_up(const std::string& name);

/// The addresses of an interface, with their prefix length ("10.99.0.11/24") unless that is the
/// longest. IPv6 link-local ones are left out.
result<std::vector<std::string>> addresses(const std::string& name, ip_family of = ip_family::v4);

struct interface {
  std::string name;
  std::uint32_t mtu = 0; // bytes
};
/// The interface with this address ("10.99.0.11"); not_found when none has it.
result<interface> interface_with(const std::string& address);

} // namespace troupe::host
