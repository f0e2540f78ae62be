// BIRD's configuration for one node. Pure. But for the password, which is checked, no text of a
// user goes into it: only addresses and numbers that were read, and are written again.
#pragma once

#include "netd/podnet/bgp/options.hpp"
#include "netd/podnet/roster.hpp"

#include <set>

namespace troupe::netd {

/// The options, checked.
struct bgp_site {
  std::vector<ip_range> pod_ranges;
  std::uint32_t asn = 0;
  bool mesh = true;
  std::map<ip_range, std::uint32_t> routers{}; // their ASNs
  std::uint16_t port = 0;
};
/// `invalid` names the setting and the fix.
result<bgp_site> read_bgp_site(const bgp_options& options);

/// What can stand between quotes in the configuration.
class bgp_password {
public:
  bgp_password() = default; // none
  /// From a file's content, without the line ends at its end. `invalid` unless it has 1 to 80
  /// printable ASCII characters, and no quote or backslash. The failure does not show it.
  static result<bgp_password> read(std::string content);
  const std::string& text() const { return text_; }
  bool operator==(const bgp_password&) const = default;

private:
  std::string text_;
};

struct bgp_session {
  ip_range address;
  std::uint32_t asn = 0;
  std::string node{};               // empty: it is one of the site's routers
  bool expected = true;             // false: the node does not live
  std::set<ip_range> accepted = {}; // these very networks, and no others
  bool operator==(const bgp_session&) const = default;
};

struct bgp_plan {
  std::string config;                          // empty: this node has no address
  std::map<std::string, bgp_session> sessions; // by the name of BIRD's protocol
  std::vector<ip_range> unannounced;           // own subnets of a family that it has no address of
};
/// A session carries the family of its address. It accepts the subnets of its node, or with a
/// router those of all other nodes, but none that overlaps this node's or holds a node's or
/// router's address.
bgp_plan plan_bgp(const bgp_site& site, const bgp_password& password, const roster& nodes);

} // namespace troupe::netd
