// Asks who has an IPv4 address on an Ethernet, and tells that this machine has it (RFC 5227).
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <string>

namespace troupe::host {

/// Bound to one interface and one address. Not thread-safe.
class arp_port {
public:
  /// Fails with forbidden without CAP_NET_RAW, with invalid if the interface has no ARP.
  static result<std::unique_ptr<arp_port>> open(const std::string& interface,
                                                const std::string& address);
  arp_port() = default;
  arp_port(const arp_port&) = delete;
  arp_port& operator=(const arp_port&) = delete;
  ~arp_port();

  /// The hardware address of another machine that answers within `wait`; empty: none does. Changes
  /// nobody's cache. The last one that answered is asked first, without a broadcast.
  result<std::string> probe(duration wait);
  /// Makes the neighbours send to this machine from now on.
  result<void> announce();

private:
  using hardware = std::array<std::uint8_t, 6>;
  static constexpr hardware everybody{0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
  result<void> request(const hardware& to, bool as_owner);
  bool hear(duration wait);

  int socket_ = -1;
  int index_ = 0;
  hardware own_{};
  hardware answerer_ = everybody;
  std::array<std::uint8_t, 4> address_{};
};

} // namespace troupe::host
