// The addresses that the interfaces of this process's network namespace have, by rtnetlink.
#pragma once

#include "config/base/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::host {

struct assigned {
  std::string address; // "10.0.0.5" or "fd00::5"
  int prefix = 0;      // bits
  std::string interface;
  std::uint32_t lifetime = ~std::uint32_t{0}; // seconds that are left; all ones: for ever
  bool running = true;                        // the interface is up and has a carrier
  bool secondary = false;                     // IPv4: another one of its subnet came first
  bool passing = false;                       // IPv6: tentative, deprecated or temporary
  bool operator==(const assigned&) const = default;
};

/// Those of global scope, in the kernel's order.
result<std::vector<assigned>> assigned_addresses();

/// Adds an IPv4 address, or starts its `lifetime` again. The kernel removes it when that is over.
/// Fails with forbidden without CAP_NET_ADMIN.
result<void> assign(const assigned& what);
/// One that is not there is no failure.
result<void> unassign(const assigned& what);

/// Whether `address` is in the subnet of `of`. False if either is no IP address.
bool in_subnet(const std::string& address, const assigned& of);

} // namespace troupe::host
