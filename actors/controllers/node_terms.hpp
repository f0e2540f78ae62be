// Affinity, for controllers that ask about one node at a time.
#pragma once

#include "config/api/views/scheduling.hpp"

#include <algorithm>
#include <stdexcept>

namespace troupe::control {

/// Of one pod: its affinity and anti-affinity terms and its spread constraints together. Each is
/// compared with all other pods, and some with each other.
inline constexpr std::size_t most_pod_terms = 128;

/// Throws std::length_error when the pod has more.
inline void check_pod_terms(const views::pod_demand& d) {
  auto terms = d.affinity.size() + d.anti_affinity.size() + d.preferred_affinity.size()
               + d.preferred_anti_affinity.size() + d.spread.size();
  if (terms > most_pod_terms)
    throw std::length_error("it has " + std::to_string(terms)
                            + " pod affinity terms and spread constraints, and the limit is "
                            + std::to_string(most_pod_terms));
}

/// Whether the node's labels and name meet every requirement of the term.
inline bool node_meets(const views::node_term& term, const api::metadata& node) {
  api::string_map fields{{"metadata.name", node.name}};
  return std::all_of(term.labels.begin(), term.labels.end(),
                     [&](const auto& r) { return r.matches(node.labels); })
         && std::all_of(term.fields.begin(), term.fields.end(),
                        [&](const auto& r) { return r.matches(fields); });
}

} // namespace troupe::control
