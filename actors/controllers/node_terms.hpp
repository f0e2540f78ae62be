// Node affinity, for controllers that ask about one node at a time.
#pragma once

#include "config/api/views/scheduling.hpp"

#include <algorithm>

namespace troupe::control {

/// Whether the node's labels and name meet every requirement of the term.
inline bool node_meets(const views::node_term& term, const api::metadata& node) {
  api::string_map fields{{"metadata.name", node.name}};
  return std::all_of(term.labels.begin(), term.labels.end(),
                     [&](const auto& r) { return r.matches(node.labels); })
         && std::all_of(term.fields.begin(), term.fields.end(),
                        [&](const auto& r) { return r.matches(fields); });
}

} // namespace troupe::control
