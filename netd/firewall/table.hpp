// A table of the machine's firewall, whichever program made it, and what it does to a packet. Pure.
#pragma once

#include "config/base/ip_range.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::firewall {

enum class hook : std::uint8_t { input, forward, output };
enum class dialect : std::uint8_t { nftables, iptables, iptables_legacy };

enum class field : std::uint8_t {
  in, // interface names; one that ends in '*' is a prefix
  out,
  source, // addresses, CIDRs and FIRST-LAST
  destination,
  protocol,    // "tcp"
  source_port, // numbers and FIRST-LAST
  port,
  state,   // "new", "established", "untracked", "dnat"
  kind,    // of the destination: "local", "unicast"
  family,  // "ipv4", "ipv6"
  unknown, // a named set, a mark, flags: it may hold or not
};

struct condition {
  field of = field::unknown;
  bool negated = false;
  std::vector<std::string> any{};
};

enum class action : std::uint8_t { none, accept, drop, jump, go_to, back };

struct rule {
  std::vector<condition> all{};
  action does = action::none;
  std::string target{}; // a chain
  bool logs = false;
  std::string comment{};
  std::uint64_t handle = 0; // nftables only; the cases of one verdict map share it
};

struct chain {
  std::optional<hook> at{}; // nothing: only other chains lead there
  bool drops = false;       // by its policy
  std::vector<rule> rules{};
};

struct table {
  dialect speaks = dialect::nftables;
  std::string name{}; // with its family: "inet filter"
  std::map<std::string, chain> chains{};
  ip_family family = ip_family::v4; // of the packets that it was read for
};

/// From `iptables-save -t filter`. What cannot be understood is field::unknown, or left out.
table read_iptables(dialect speaks, std::string_view text, ip_family of = ip_family::v4);
/// From `nft --json list ...`: the tables that can filter that family and are not dormant.
std::vector<table> read_nftables(std::string_view json, ip_family of = ip_family::v4);

struct packet {
  std::string in{}; // interfaces; empty: none
  std::string out{};
  std::string source{};
  std::string destination{};
  std::string protocol = "tcp";
  std::uint16_t port = 0;
  bool answer = false;     // of an established connection
  bool translated = false; // its destination was
  bool untracked = false;
};

struct fate {
  bool dropped = false;
  bool certain = true; // no rule that cannot be judged may have saved it
  /// The chain whose rule drops it by its address or port. Such a rule is somebody's decision, not
  /// a default, and the other members are as if it were not there. Empty: there is none.
  std::string aimed_in{};
  /// The rule of the base chain in which it is first logged, or else dropped; their number: none.
  std::size_t at = 0;
};

/// In the base chain `from`. A rule for a network that holds all of `pods` (a CIDR) counts as a
/// default. The chain `without` is taken to be empty.
fate follow(const table& in, const std::string& from, const packet& p, const std::string& pods,
            const std::string& without = {});

} // namespace troupe::firewall
