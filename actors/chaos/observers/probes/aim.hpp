// What the names and addresses in a scenario's expectations stand for. Pure.
#pragma once

#include "actors/chaos/observers/objects/seen.hpp"

#include <set>

namespace troupe::chaos::probes {

struct expected {
  objects::kind kind;
  std::string name;
};
/// KIND/NAME, with the kind in lower case and in full. Fails with bad_request.
result<expected> read_expected(std::string_view text);
/// Fails with not_found, naming those of its kind that there are.
result<const objects::seen*> find(const objects::store& all, const std::string& ns,
                                  const expected& what);

/// A probe's address in its parts.
struct aim {
  std::string service{}; // of service/NAME[:PORT][/PATH]; empty: it is a URL
  std::string host{};    // of a URL
  std::string port{};    // a number, or the name of a Service's port; empty: the usual or first one
  std::string path{};
};
aim aim_of(std::string_view url);

/// Of an aim at a Service. Fails with not_found or bad_request, and says the fix.
result<std::int64_t> node_port_of(const objects::store& all, const std::string& ns, const aim& at);
/// The addresses of the nodes that a load balancer would use for it: those that are Ready and not
/// `down`. If there is none, those of all nodes.
std::vector<std::string> entrances(const objects::store& all, const std::string& ns, const aim& at,
                                   const std::set<std::string>& down);

} // namespace troupe::chaos::probes
