// Finds the rules for a packet's destination among thousands. Pure.
//
// iptables tries rule after rule. So a chain with more than 16 places splits by the first
// hexadecimal digit in which they differ: of the address, then of the protocol and the port. The
// chains depend only on the places there are, not on the order in which they came.
#pragma once

#include "netd/model/way.hpp"
#include "netd/proxy/iptables/chains.hpp"

#include <set>

namespace troupe::netd::iptables {

/// "-d 10.0.0.0/8 ", with a blank at its end; empty for the range of all addresses.
std::string range_match(const char* option, const std::string& range);

struct place {
  std::string address{}; // empty: any
  std::optional<protocol> over{};
  std::uint16_t port = 0; // only with `over`

  /// As a rule begins, with a blank at its end.
  std::string match() const;
};

/// All places of one tree have the same members set.
class tree {
public:
  /// It has the chain `root` even when it is empty.
  tree(std::string root, ip_family family) : root_(std::move(root)), family_(family) {}

  /// `rules` are complete, and match only packets for that place. None: it has gone.
  void put(const place& at, rule_list rules);
  /// Sets the chains that the places put since the last call have changed.
  void write(chain_table& to);

private:
  std::string name_of(const std::string& prefix) const;
  std::string match_of(const std::string& prefix) const;
  void write_node(const std::string& prefix, int depth, chain_table& to);
  void erase_node(const std::string& prefix, chain_table& to);

  std::string root_;
  ip_family family_;
  std::size_t address_digits_ = 0;
  std::map<std::string, rule_list> places_; // by their digits, each a character from 'a' to 'p'
  std::map<std::string, std::vector<std::string>> nodes_; // by prefix: those of its children
  std::set<std::string> changed_{""};
};

} // namespace troupe::netd::iptables
