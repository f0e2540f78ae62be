// Service routes as iptables rules, changed by difference. Pure. (docs/adr/0047)
#pragma once

#include "netd/proxy/iptables/frame.hpp"
#include "netd/proxy/iptables/picker.hpp"
#include "netd/proxy/iptables/tree.hpp"

#include <tuple>

namespace troupe::netd::iptables {

/// Several Services may want one way: see netd/proxy/holder.hpp.
class rules {
public:
  explicit rules(const proxy_options& o);

  /// Of the same family.
  void set_options(const proxy_options& o) { write_frame(nat_.chains, filter_.chains, o); }
  /// From now on these are the Service's routes.
  void put(const std::string& service, const std::vector<service_route>& routes);

  /// The kernel has what iptables-save printed, whatever it was told. Comes before `take_scripts`.
  void found(std::string_view saved);
  /// See chain_table::scripts. They count as applied.
  std::vector<std::string> take_scripts(std::size_t most_lines = SIZE_MAX);
  /// The first table that is not as the scripts have made it; empty: none.
  std::string changed_table(std::string_view saved) const;

private:
  struct side {
    side(chain_table of, ip_family family);
    chain_table chains;
    std::vector<tree> doors;
  };
  struct wish {
    way to{};
    std::uint32_t sticky_seconds = 0;
    std::string name{};
  };
  struct entrance {
    picker picks;
    std::map<std::string, wish> wanted{}; // by Service
    endpoint_set served{};
    std::string guard{}; // its chain in both tables; empty: it has none
  };
  using position = std::tuple<std::size_t, std::string, protocol, std::uint16_t>; // of a door

  void settle(const position& at);
  void count_endpoints(const std::vector<endpoint>& some, int by);

  side nat_;
  side filter_;
  tree hairpin_;
  std::map<std::string, int> endpoint_uses_;           // by address
  std::map<std::string, std::set<position>> services_; // their entrances
  std::map<position, entrance> entrances_;
};

/// Scripts that remove all chains of this mode, from what iptables-save printed.
std::vector<std::string> removal_scripts(std::string_view saved, std::size_t most_lines);

} // namespace troupe::netd::iptables
