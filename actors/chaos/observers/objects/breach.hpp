// What the judges of objects find, and the faults that would explain it. Pure.
#pragma once

#include "actors/chaos/model/outcome.hpp"
#include "actors/chaos/observers/objects/history.hpp"

#include <set>

namespace troupe::chaos::objects {

inline constexpr auto bound_once = "bound-once";
inline constexpr auto unique_addresses = "unique-addresses";
inline constexpr auto one_identity = "one-identity";
inline constexpr auto no_orphans = "no-orphans";
inline constexpr auto rollouts = "rollouts";
inline constexpr auto containers_stay = "containers-stay";

/// Faults under which a sound cluster may do the same.
struct excuse {
  enum class faults : std::uint8_t {
    none,
    any,              // a request may have been lost, or its answer
    holding_back,     // a request may have been applied long after it was made
    deleting_pods,    // whose names begin with `pod`
    ending_pod,       // that may end the containers of `pod` on `node`
    ending_simulated, // the same, where the containers live in an actor of the node
  };
  faults by = faults::none;
  instant since{}; // earlier faults do not count
  std::string node{};
  std::string pod{};
};

bool explains(const fault& f, const excuse& e);

struct breach {
  std::string invariant;
  instant at{};
  std::string sentence;
  std::string object;
  excuse unless{};
};

/// Where a judge writes.
struct remarks {
  std::vector<breach> breaches;
  std::vector<event> events;

  /// Adds the revision and a full stop to `what`.
  void broke(const char* invariant, const step& in, const seen& about, const std::string& what,
             excuse unless = {});
};

/// The run's and the application's.
using namespaces = std::set<std::string>;

} // namespace troupe::chaos::objects
