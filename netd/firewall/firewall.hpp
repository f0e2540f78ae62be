// The driver for the machine's firewall, in this process's network namespace (docs/firewall.md).
//
// A packet must pass every base chain of its hook, so no rule in Troupe's own table can let it
// through. Each chain that drops what is needed gets a jump to a chain of Troupe's in its table.
#pragma once

#include "config/base/finding.hpp"
#include "config/base/result.hpp"
#include "netd/firewall/needs.hpp"

namespace troupe::firewall {

/// Returns what it has opened and what is still dropped. Changes nothing unless `manage`.
/// Runs nft and iptables: tens of milliseconds.
checkup::findings tend(const situation& s, bool manage);

/// For a master: whether the machines of its segment reach its ports. Nothing is reported of
/// tables that a node on this machine manages.
checkup::findings look_at_ports(const situation& s);

/// Removes Troupe's chains from all tables.
result<void> remove_rules();

/// iptables-legacy has a table here. Unlike nftables, it does not tell when its rules change.
bool has_legacy_tables();

} // namespace troupe::firewall
