// Which address a master or node goes by when its machine changes. Pure.
#pragma once

#include "config/base/clock.hpp"
#include "netd/host/assigned.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::address {

/// The lifetime of the virtual IP, in seconds. No process goes by an address that ends so soon.
inline constexpr std::uint32_t virtual_lifetime = 3;
/// How long an address must be missing before another of its interface or subnet is taken.
inline constexpr duration short_absence = 5s;
/// Likewise for the address of another interface, which has the default route now.
inline constexpr duration long_absence = 30s;

/// An address that the process went by while the machine had it.
struct sighting {
  std::string address;
  int prefix = 0;
  std::string interface;
  bool by_default = false; // the default route went through that interface
  bool operator==(const sighting&) const = default;
};
/// The newest first, each address once.
using history = std::vector<sighting>;

/// A line each: ADDRESS PREFIX INTERFACE default|other. Other lines are skipped.
history read_history(std::string_view text);
std::string text_of(const history& all);
/// Keeps 64 at most, and always the oldest: a command line may still name it.
history with_newest(history all, sighting now);

struct machine {
  std::vector<host::assigned> addresses;
  std::string default_source; // the address that the default route sends from; empty: none
};
/// None: the machine does not have it.
std::optional<sighting> sight(const std::string& address, const machine& now);

/// A node's address of the other family than `address`, from the interface that has that. It is
/// `current` while the interface has it, else one that lasts, the lowest. Empty: there is none.
std::string second_address(const std::string& address, const std::string& current,
                           const machine& now);

struct choice {
  enum class verdict : std::uint8_t {
    here,    // the machine has it
    foreign, // it never had it: an address of a NAT or a balancer
    wait,    // it may come back in a moment
    take,    // `next` replaces it
    lost,    // nothing can replace it yet
  };
  verdict is = verdict::here;
  sighting next{};
  bool operator==(const choice&) const = default;
};
choice choose(const std::string& address, const history& past, const machine& now,
              duration missing_for);

} // namespace troupe::address
