// Service routes as nftables: flat maps, no chain per service, so that a change costs its own size.
//
// A packet to a cluster IP or node port is looked up once (verdict map) and goes to the chain of
// its endpoint *count*, which draws a number below the count and looks the endpoint up in that
// count's map. Where clients come back to their endpoint, the chain first looks at whom the client
// had.
#pragma once

#include "netd/proxy/applier.hpp"

#include <map>
#include <set>
#include <string>

namespace troupe::netd {

/// A chain that picks an endpoint, made with its maps when a route needs it.
struct pick_chain {
  bool masquerade =
    false; // marks the packet and goes to the plain one, which therefore stands first
  std::uint32_t sticky_seconds = 0;
  std::string
    door; // "s": the packet's address counts, "n": only its port; "os", "on": from outside
  std::size_t count = 0;
  auto operator<=>(const pick_chain&) const = default;
  std::string name() const; // "s2", "mn3t600"
};

/// The elements of every map and set by name.
struct ruleset {
  std::map<std::string, std::map<std::string, std::string>>
    elements; // name -> key -> value ("" in a set)
  std::set<pick_chain> chains;
  bool operator==(const ruleset&) const = default;
};

ruleset rules(const std::vector<service_route>& routes);

/// The elements of all Services together, and how they differ from what the kernel has. Pure.
///
/// Several Services may want one element (a shared endpoint's hairpin; for a moment also an address
/// that changes hands): it stays as long as one does, with the value of the first by name.
class nft_elements {
public:
  /// From now on these are the Service's routes.
  void put(const std::string& service, const std::vector<service_route>& routes);
  std::set<std::string> services() const;

  /// What turns the kernel's state into this one, in one transaction; empty when nothing differs.
  /// Chains that are no longer used stay, with their maps.
  std::string change_script(const proxy_options& o) const;
  /// The script makes new chains.
  bool needs_chains() const { return chains_ != shown_chains_; }
  /// The elements that the kernel has: map or set -> key -> value.
  std::map<std::string, std::map<std::string, std::string>> shown() const;
  /// The kernel has it.
  void applied();
  /// The kernel has an empty table: everything differs.
  void lost();

private:
  struct element {
    std::map<std::string, std::string> wanted; // Service -> value
    std::optional<std::string> shown;          // in the kernel
  };
  using position = std::pair<std::string, std::string>; // map or set, key
  std::map<std::string, ruleset> services_;
  std::map<position, element> elements_;
  std::set<position> touched_;
  std::set<pick_chain> chains_;       // wanted
  std::set<pick_chain> shown_chains_; // in the kernel
};

/// Makes the empty table anew, in one transaction.
std::string base_script(const proxy_options& o);

} // namespace troupe::netd
