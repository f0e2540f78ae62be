// What a machine's firewall must let through, and which of it a table drops. Pure.
#pragma once

#include "netd/firewall/table.hpp"

namespace troupe::firewall {

/// A port by which the members carry pods' packets, or their routes.
struct carrier_port {
  std::string of;       // "VXLAN"
  std::string protocol; // "udp": an overlay, whose packets are not tracked; or "tcp"
  std::uint16_t port = 0;
  bool in_use = true; // false: it is opened with the others, but no table is judged by it
  std::vector<std::string> routers{}; // networks: BGP peers that are no members
  bool operator==(const carrier_port&) const = default;
};

/// Addresses are of one IP family, that of `address`. Networks are CIDRs.
struct situation {
  std::string pods{}; // of the whole cluster; empty: this machine runs none
  std::string bridge{};
  std::string pod{};                         // an address of this node's pods
  std::string other_pod{};                   // one of another node's; empty: there is no other
  std::string address{};                     // of this machine
  std::string uplink{};                      // the interface that has it
  std::string segment{};                     // its network
  std::vector<std::string> members{};        // networks: the other nodes and the masters
  std::uint16_t dns_port = 0;                // 0: none
  std::vector<std::uint16_t> ports{};        // TCP, of Troupe on this machine
  std::vector<std::uint16_t> member_ports{}; // likewise on the members
  bool all_members = true;                   // false: rules for others may be right, and stay
  std::vector<carrier_port> carriers{};
  bool ipvs = false; // it serves the Services
  bool operator==(const situation&) const = default;
};

/// Packets to accept. Empty members ask for nothing.
struct need {
  hook at = hook::forward;
  std::string of{}; // "pods' DNS queries"
  std::string in{};
  std::vector<std::string> from{};
  std::vector<std::string> to{};
  std::string protocol{};
  std::vector<std::uint16_t> ports{};
  bool answers = false;          // only of established connections
  bool translated = false;       // only those whose destination was
  bool marked = false;           // only those that the service rules masquerade
  bool vital = false;            // a node cannot serve pods if its first sample is dropped
  bool untracked = false;
  bool of_ipvs = false;          // only its connections (netd/proxy/ipvs/rules.cpp)
  std::vector<packet> samples{}; // by which a table is judged
};

std::vector<need> needs_of(const situation& s);

/// What one base chain does to the needs of its hook.
struct judgement {
  std::vector<need> dropped;                                // by default
  std::map<std::string, std::vector<std::string>> aimed_at; // chain -> need::of
  bool unfit = false;                                       // a vital one is dropped for certain
  /// Accepting them before this rule comes in time, and leaves earlier rules their say.
  std::size_t position = 0;
};
judgement judge(const table& t, const std::string& base, const std::vector<need>& all,
                const std::string& pods, const std::string& without = {});

} // namespace troupe::firewall
