// The model of packets: the first packet of a connection comes to a node, and has a fate there.
//
//   kernel.hpp    follows it through the rules that were loaded
//   oracle.hpp    says what the routes mean for it
//   harness.hpp   compares the two for any applier
#pragma once

#include "config/base/ip_range.hpp"
#include "netd/model/way.hpp"

#include <map>

namespace troupe::netd::packets {

/// An IPv4 address or network as itself, or as IPv6: 10.0.0.0/8 is fd00::a00:0/104, and 127.0.0.1
/// is ::1. So one test serves both families.
std::string as(ip_family family, const std::string& ipv4);
/// Whether the network, or single address, holds the address.
bool holds(const std::string& range, const std::string& address);
bool holds(const std::vector<std::string>& ranges, const std::string& address);

/// The node that has the rules.
struct machine {
  ip_family family = ip_family::v4;
  std::vector<std::string> addresses{}; // its own; loopback addresses are too
  std::string pod_subnet{};             // behind the bridge; all else is behind the uplink
  std::string bridge = "cbr0";
  std::string uplink = "eth0";

  bool is_loopback(const std::string& address) const;
  bool has(const std::string& address) const;
  /// "lo" for its own addresses.
  std::string interface_to(const std::string& address) const;
};

enum class origin : std::uint8_t { pod_here, pod_elsewhere, node, outside };
/// The first three are `protocol`'s. The last is an IPv6 neighbour solicitation: it is not tracked.
enum class transport : std::uint8_t { tcp, udp, sctp, ping, solicitation };

struct packet {
  transport over = transport::tcp;
  origin from = origin::pod_here;
  std::string source{}; // of the machine's family, like `to`
  endpoint to{};        // port 0 for ICMP

  /// As nft and iptables name it: "tcp", "icmp", "ipv6-icmp".
  std::string protocol_name() const;
};

struct outcome {
  enum class kind : std::uint8_t { untouched, translated, refused, dropped };
  kind is = kind::untouched;
  endpoint to{};            // only if it is translated; never the packet's own destination
  bool masqueraded = false; // only if it is untouched or translated
  auto operator<=>(const outcome&) const = default;
};
/// With their chances, which add up to 1.
using fate = std::map<outcome, double>;

/// The same outcomes, with chances that differ by less than a thousandth of themselves.
bool alike(const fate& a, const fate& b);

std::string describe(const packet& p);
std::string describe(const fate& f);

} // namespace troupe::netd::packets
