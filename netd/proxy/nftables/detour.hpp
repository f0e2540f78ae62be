// What another proxy mode adds to the nftables table, so that it chooses the endpoints itself.
// Pure. The table still finds a packet's way, guards, refuses and masquerades. (docs/adr/0048)
#pragma once

#include "netd/proxy/applier.hpp"

#include <optional>

namespace troupe::netd {

class detour {
public:
  virtual ~detour() = default;

  /// The mode's name. `script` makes a chain of that name.
  virtual std::string name() const = 0;
  /// Follows `base_script`.
  virtual std::string script(const proxy_options& o) const = 0;

  struct request {
    const std::string& service;
    const std::string& key; // within the door of the way
    const way& to;          // without endpoints also when it has ended
    protocol over;
    std::uint32_t sticky_seconds;
  };
  struct turn {
    std::string chain; // where the way's first packets go
    std::string map{}; // gets `value` for the way's key; empty: none does
    std::string value{};
  };
  /// Is told of every way that may have changed. Nothing: the table serves it, as it must without
  /// endpoints.
  virtual std::optional<turn> serve(const request& now) = 0;
};

} // namespace troupe::netd
