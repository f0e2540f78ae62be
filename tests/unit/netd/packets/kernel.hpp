// As much of netfilter as our rules need: tables are loaded from the text that the real kernel
// gets, and a packet takes every path through them at once, each with its chance.
//
//   kernel k{machine};
//   CHECK_RETURN(load_nftables(k, script));
//   fate f = k.fate_of({.source = "10.244.1.2", .to = {"10.96.0.20", 80}});
#pragma once

#include "config/base/random.hpp"
#include "config/base/result.hpp"
#include "tests/unit/netd/packets/packet.hpp"

#include <functional>
#include <optional>

namespace troupe::netd::packets {

enum class hook : std::uint8_t { prerouting, input, forward, output, postrouting };

/// Where the kernel remembers something from one packet to the next: a list, and a key in it.
using memory_place = std::pair<std::string, std::string>;

/// All that rules can change, on one path.
struct flight {
  endpoint to{};
  std::uint32_t mark = 0;
  std::string priority = "none";
  bool masqueraded = false;
  std::uint32_t labels = 0; // bits, by the label's number modulo 32
  bool steered = false;     // its endpoint was chosen by IPVS or a proxy, and by no rule
  bool bound = false;       // a NAT statement has had its say at this hook
  std::map<memory_place, std::optional<std::string>> notes{}; // nothing: to be forgotten
  auto operator<=>(const flight&) const = default;
};

/// What a rule says. After `accept` the next base chain follows.
struct step {
  enum class kind : std::uint8_t { next, jump, go_to, back, accept, drop, reject };
  kind is = kind::next;
  std::string chain{};
};

class kernel;
struct table;

/// What a rule sees.
struct sight {
  const kernel& of;
  const table& within;
  const packet& sent;
  const std::string& in;  // interfaces; empty: none at this hook
  const std::string& out; //
  flight& now;
  std::size_t drawn = 0; // an index into the rule's `chances`

  /// As `ct status dnat`: false if the new destination is the old one.
  bool translated() const { return now.to != sent.to && !now.steered; }
  /// What was noted there, by this packet or within the last `seconds`.
  std::optional<std::string> recall(const memory_place& at, std::uint32_t seconds) const;
  /// For a NAT statement to return.
  step translate(endpoint to) const;
  step masquerade() const;
};

/// A part of a rule. Nothing: the next part follows.
using statement = std::function<std::optional<step>(const sight&)>;
/// Ends the rule unless `test` is as `wanted`.
statement condition(std::function<bool(const sight&)> test, bool wanted = true);

struct rule {
  std::string text{};
  std::vector<statement> statements{};
  std::vector<double> chances{}; // of its one random draw; empty: it has none
};

struct chain {
  std::optional<hook> at{}; // nothing: only other chains lead there
  int priority = 0;
  bool nat = false;
  std::vector<rule> rules{};
};

/// A set or a map of nftables.
struct element_set {
  std::size_t fields = 0; // of a key, with " . " between them
  bool is_map = false;
  bool intervals = false;
  std::uint32_t timeout = 0; // seconds; not 0: packets fill it, in the kernel's memory
  std::map<std::string, std::string> elements{};
};

struct table {
  std::string name{}; // "ip troupe", "iptables nat"
  std::map<std::string, chain> chains{};
  std::map<std::string, element_set> sets{};
};

/// Has the tables of one IP family. What has no text, such as IPVS, is a table that a test fills.
/// Throws std::logic_error where the real one would have refused the rules: at a missing chain or
/// set, or at jumps that are too deep.
class kernel {
public:
  explicit kernel(machine of) : on(std::move(of)) {}

  /// Changes nothing that a later packet could notice.
  fate fate_of(const packet& p) const;
  /// Takes one path, and remembers what the rules note on it.
  outcome send(const packet& p, random_source& random);

  struct note {
    std::string value;
    std::uint32_t written = 0; // by `seconds`
  };
  machine on;
  /// Packets that are routed to `input` whatever their address. Steered ones leave by `output`.
  std::function<bool(const flight&)> takes_in;
  std::map<std::string, table> tables;
  std::map<memory_place, note> memory;
  std::uint32_t seconds = 0;       // its clock
  std::size_t written = 0;         // rules and elements that were added or deleted
  mutable std::size_t visited = 0; // rules that packets have come to
};

/// One transaction. Fails on whatever it does not know, and on what the real kernel refuses, such
/// as deleting an element that is not there. After a failure the kernel is of no use.
result<void> load_nftables(kernel& into, std::string_view script);
/// Likewise, as `iptables-restore --noflush`.
result<void> load_iptables(kernel& into, std::string_view script);
/// As `iptables-save -t NAME`.
std::string saved_iptables(const kernel& of, const std::string& name);

} // namespace troupe::netd::packets
