// What the endpoint controllers look at.
#pragma once

#include "config/api/views/endpoint_slice.hpp"
#include "config/api/views/pod.hpp"
#include "config/api/views/service.hpp"

#include <map>
#include <set>

namespace troupe::endpoints {

struct observed {
  std::uint64_t seed = 0; // of the names of new slices
  views::service service;
  std::vector<views::pod> pods;                // of its namespace: those its selector matches
  std::vector<views::endpoint_slice> slices{}; // of this service, managed by this controller
  std::optional<views::endpoints> legacy{};    // the Endpoints object of the same name
  /// Nodes that a majority of the masters has lost sight of: their pods get no traffic until they
  /// are seen again. Nothing else follows from suspicion.
  std::set<std::string> suspects{};
  /// Suspicion is suspended (after a leader change): who is out stays out for now, unless its node
  /// is among those that this master sees.
  bool suspended = false;
  std::set<std::string> seen{};
  std::map<std::string, std::string> zones{}; // of nodes, where they have one
  /// How many more slices it has. They are right and not empty, and `pods` leaves out their pods.
  std::size_t other_slices = 0;
  /// Which of the Service's families is planned, as an index. Slices of another are removed.
  std::size_t family = 0;
};

/// Endpoints that somebody else keeps, for a Service without a selector.
struct observed_by_hand {
  std::uint64_t seed = 0;
  std::optional<views::service> service{};
  std::optional<views::endpoints> endpoints{};
  std::vector<views::endpoint_slice> slices{}; // of this name, managed by the mirroring controller
};

} // namespace troupe::endpoints
