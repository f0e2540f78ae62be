// Why a request to the user's application failed, from what was seen at that time. Pure.
#pragma once

#include "actors/chaos/model/outcome.hpp"
#include "actors/chaos/observers/probes/aim.hpp"

namespace troupe::chaos::probes {

/// What stands behind a probe's address at one moment.
struct sight {
  std::string ns{};
  std::string entrance{};     // the node whose address the URL is; empty: none
  std::string service{};      // its name; empty: none is known
  std::int64_t endpoints = 0; // that are ready; without a Service, the ready pods
  std::string workload{};     // KIND/NAME; empty: none, or several
  std::string object{};       // the workload or the Service, as in an event
  std::int64_t replicas = 0;
  std::set<std::string> pods{};  // also those that are being deleted
  std::set<std::string> nodes{}; // of these
  std::string ailing{};          // the state of a pod that is not ready
  std::string unprobed{};        // the youngest pod that gets requests without a readiness probe
  instant unprobed_since{};
  bool lingers = false; // its pods have a preStop hook
};

/// Without a Service that fits the address, the pods are those of what is expected.
sight sight_of(const objects::store& all, const std::string& ns, const aim& at,
               const std::vector<expected>& ready);

struct cause {
  enum class kind : std::uint8_t {
    dead_entrance,
    one_replica,
    one_node,
    still_listed, // a pod died, and the nodes did not know yet
    stops_early,
    no_readiness,
    no_endpoint,
    unknown,
  };
  kind is = kind::unknown;
  std::string sentences; // the cause and the fix
  std::string object{};
};

/// So long after its end a fault is still looked at.
inline constexpr duration fault_memory = 2min;

/// `sent`: when the request was. `error`: what came of it. `blows`: oldest first.
cause cause_of(const sight& s, instant sent, const std::string& error,
               const std::vector<blow>& blows);

/// Whether a request that has just failed had its connection when a node lost power. `blows`: up to
/// now.
bool was_in_flight(instant sent, const failure& why, const std::vector<blow>& blows);

} // namespace troupe::chaos::probes
