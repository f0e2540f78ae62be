// The nftables table that keeps all but their peers out of the overlays, as text. Pure.
//
// A peer takes an overlay's packet by its source address, and pods are masqueraded to that address.
// So the sender checks too. Only the overlay's own packets are exempt from connection tracking, and
// no tracked packet leaves for a peer's port with this node's address. Untracked packets are also
// never translated: neither masqueraded for the inner packet's mark, nor led to a host port.
#pragma once

#include "netd/podnet/offer.hpp"

#include <set>
#include <vector>

namespace troupe::netd {

inline constexpr const char* guard_table = "inet troupe-overlay";

struct guard_frame {
  offer overlays{};                      // only the ports of those that are in use
  std::vector<std::string> addresses{};  // this node's: canonical, at most one of each family
  std::vector<std::string> pod_ranges{}; // the cluster's
  std::string bridge{};
  bool operator==(const guard_frame&) const = default;
};

/// An overlay, and the canonical address of one of its peers.
using guarded_peer = std::pair<pod_mode, std::string>;

/// For `nft -f`: replaces the table by one without peers.
std::string guard_script(const guard_frame& frame);
/// For `nft -f`. `verb`: "add" or "delete".
std::string peers_script(const std::string& verb, const std::set<guarded_peer>& peers);

struct guard_listing {
  std::string rules; // all but the peers
  std::set<guarded_peer> peers;
};
/// From `nft list table`.
guard_listing read_guard(const std::string& listed);

} // namespace troupe::netd
