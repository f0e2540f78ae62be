// The name, address and ranges that a new machine takes, and which ones cannot work. Pure.
// Failures are `invalid`, and name the value and the fix.
#pragma once

#include "config/base/ip_range.hpp"
#include "config/base/result.hpp"
#include "config/settings/common.hpp"
#include "netd/host/surroundings.hpp"

#include <map>
#include <string>
#include <vector>

namespace troupe::join {

/// `host` is in lower case.
result<void> check_host_name(const std::string& host);

bool is_loopback(const std::string& address);
bool has_address(const host::surroundings& here, const std::string& address);

/// `routed`, the source address of the way to the cluster or of the default route. If there is
/// none, or it is the one that every VirtualBox and QEMU guest has, the machine's other address.
/// With `interface`, an address of that. `family`: of any other than `routed`.
result<std::string> choose_address(const host::surroundings& here, const std::string& routed,
                                   const std::string& interface = {},
                                   ip_family family = ip_family::v4);
/// Of the address of a machine that founds a cluster: that of the primary ranges, or IPv6 if the
/// machine has nothing else.
ip_family founding_family(const settings::networks& net, const host::surroundings& here);
/// `net`, with IPv6 ranges in place of the default ones if the founder's address is IPv6.
settings::networks ranges_for(settings::networks net, const std::string& address);

/// Fails when a range hides something that the machine needs. `fix` ends the message.
result<void> check_ranges(const settings::networks& net, const host::surroundings& here,
                          const std::string& fix);
/// `net` with a spare range in place of each default one that collides, where one is free.
settings::networks avoid_collisions(settings::networks net, const host::surroundings& here);

/// Settings, by key: the default or spare ranges that hold the address of the Service `kubernetes`
/// and a Node's podCIDR. Either may be empty.
std::map<std::string, std::string> ranges_holding(const std::string& service,
                                                  const std::string& pods);

} // namespace troupe::join
