// Needs in the words of each firewall: scripts for its programs, commands for its operator. Pure.
#pragma once

#include "netd/firewall/needs.hpp"

namespace troupe::firewall {

/// Troupe's chain for that hook: "TROUPE-INPUT", or in nftables "troupe-input". In a table for
/// both families, IPv6 has "troupe-input6".
std::string own_chain(const table& in, hook at);
/// That chain has the rules for these needs, and no others.
bool has_rules_for(const table& in, hook at, const std::vector<need>& all);

/// For `nft -f` or `iptables-restore --noflush`, one transaction: Troupe's chain gets the needs of
/// the base chain's hook, and the only jump there stands before the rule `position`.
std::string opening_script(const table& in, const std::string& base, std::size_t position,
                           const std::vector<need>& all);
/// Likewise: removes Troupe's chains and the jumps there. Empty: there are none.
std::string removal_script(const table& in);

/// Shell commands that accept these needs of one base chain, for ufw or firewalld if the table is
/// theirs.
std::string commands_for(const table& in, const std::string& base, const std::vector<need>& some);

/// "iptables", "iptables-legacy", the same for ip6tables, "ufw", "firewalld", "nftables".
std::string owner_of(const table& t);
/// The names of the table and its chains can stand in a script or a command as they are.
bool has_plain_names(const table& t);

} // namespace troupe::firewall
