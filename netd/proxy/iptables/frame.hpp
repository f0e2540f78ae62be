// The chains that no Service changes. Pure.
//
// iptables can translate only in the table nat, and refuse or drop only in filter. Both tables
// find a packet's way alike. nat leaves alone what must not get through, so a packet that passes
// filter by somebody else's rule still reaches no endpoint.
#pragma once

#include "netd/proxy/applier.hpp"
#include "netd/proxy/iptables/chains.hpp"

#include <array>

namespace troupe::netd::iptables {

/// The trees of the kinds of ways, in both tables.
inline constexpr std::array door_chains{"TROUPE_SERVICES", "TROUPE_NODE_PORTS",
                                        "TROUPE_OUTER_SERVICES", "TROUPE_OUTER_NODE_PORTS"};
inline std::size_t door_number(const way& w) {
  return (w.for_outside ? 2U : 0U) + (w.address.empty() ? 1U : 0U);
}
inline constexpr const char* dispatch_chain = "TROUPE_DISPATCH"; // leads to those
inline constexpr const char* hairpin_chain = "TROUPE_HAIRPIN";   // nat: the tree of endpoints
inline constexpr const char* refusal_chain = "TROUPE_REFUSAL";   // filter: never returns
inline constexpr const char* masquerade_mark = "0x4000/0x4000";

/// With the rules that lead into them from the built-in chains.
chain_table nat_table();
chain_table filter_table();
void write_frame(chain_table& nat, chain_table& filter, const proxy_options& o);

} // namespace troupe::netd::iptables
