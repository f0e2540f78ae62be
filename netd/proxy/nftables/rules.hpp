// Service routes as nftables: flat maps, no chain per service, so that a change costs its own size.
// Pure. This is the frame of chains and maps; elements.hpp fills it.
//
// A packet to a cluster IP or node port is looked up once (verdict map) and goes to the chain of a
// *capacity*, which is at least the count of its endpoints. The chain draws a slot below the
// capacity and looks the endpoint up there; if the slot is empty it draws again. All capacities
// share the map of slots. Where clients come back to their endpoint, the chain first looks at whom
// the client had.
#pragma once

#include "netd/proxy/applier.hpp"

#include <array>
#include <string>
#include <vector>

namespace troupe::netd {

/// The words that differ between the IP families.
struct dialect {
  std::string ip;
  std::string address_type;
  std::string loopback;
  std::string icmp;
  std::string protocol_key;
  /// Before intervals, where nft 1.0.6 cannot use `meta l4proto`. IPv6 packets with extension
  /// headers therefore are in no source range.
  std::string header_protocol;
  /// A client and the address that it asks for. nft 1.0.6 aborts at an update whose key has more
  /// than 16 bytes, and cannot list a map that is declared by hashes.
  std::string client;
  std::string client_type;

  std::string source = ip + " saddr";
  std::string destination = ip + " daddr";
  std::string by_port = protocol_key + " . th dport";
  std::string by_address = destination + " . " + by_port;
};
const dialect& dialect_of(const proxy_options& o);

/// The body of a table, as it is written.
struct frame_text {
  void declare(const std::string& what, const std::string& type) {
    text.append("  ").append(what).append(" { type ").append(type).append("; }\n");
  }
  /// Empty rules are left out.
  void chain(const std::string& name, const std::vector<std::string>& rules) {
    text.append("  chain ").append(name).append(" {\n");
    for (const auto& one : rules)
      if (!one.empty())
        text.append("    ").append(one).append("\n");
    text.append("  }\n");
  }
  std::string text;
};

/// With its family: "ip6 troupe".
std::string table_of(const proxy_options& o);

/// A kind of way in: by which part of a packet its way is found.
struct door {
  const char* prefix;   // "s": the address counts, "n": only the port; "os", "on": from outside
  const char* verdicts; // the map that leads from there to a chain
  bool by_address;
};
inline constexpr std::array<door, 4> doors{{
  {"s", "services", true},
  {"n", "nodeports", false},
  {"os", "outer_services", true},
  {"on", "outer_nodeports", false},
}};
const door& door_of(const way& w);
bool is_verdict_map(const std::string& name);
/// The map from a way and a slot to an endpoint; with `sticky` to what clients remember of it.
std::string slots_map(const std::string& door, protocol over, bool sticky);

/// For `count` endpoints, at least 1. Up to 16 it is 16; above, over 4/5 of it are filled.
/// A way seldom gets another: for each new verdict the kernel checks those of all ways.
std::size_t capacity_for(std::size_t count);
/// A chain draws below each of these in turn until it finds an endpoint. For 16 they count down,
/// which is exactly even at any count. Above, the first that is smaller than the capacity cannot
/// miss. It leaves endpoints out, but gets under 1 in 10,000 connections.
std::vector<std::size_t> draws_for(std::size_t capacity);

/// A chain that picks an endpoint, made with its maps when a route needs it.
struct pick_chain {
  bool masquerade = false; // marks the packet and goes to the plain one, which so stands first
  std::uint32_t sticky_seconds = 0;
  std::string door; // its prefix
  protocol over = protocol::tcp;
  std::size_t capacity = 0;
  auto operator<=>(const pick_chain&) const = default;
  std::string name() const; // "s16", "mn20t600_udp"
};
std::string chain_script(const proxy_options& o, const pick_chain& c);

/// Makes the empty table anew, in one transaction.
std::string base_script(const proxy_options& o);

} // namespace troupe::netd
