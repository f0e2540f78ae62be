// What things cost in Kubernetes' units: one price list for the estimate and for the run.
#pragma once

#include "config/cel/library/functions.hpp"
#include "config/cel/syntax.hpp"

namespace troupe::cel {

/// The estimate of a step itself, without its parts and rounds; not of a call.
constexpr std::uint64_t cost_of(step what) {
  switch (what) {
  case step::variable:
  case step::local:
  case step::select:
  case step::index:
  case step::or_else:
  case step::all:
  case step::exists: return 1;
  case step::exists_one: return 2;
  case step::list: return 10;
  case step::filter:
  case step::to_list:
  case step::sort_by: return 11;
  case step::map: return 30;
  case step::to_map:
  case step::to_entries: return 31;
  case step::object: return 40;
  default: return 0;
  }
}

/// Of one round of a loop that keeps or counts its element, without the body.
constexpr std::uint64_t cost_of_round(step what) {
  switch (what) {
  case step::all:
  case step::to_map: return 3;
  case step::exists: return 4;
  case step::filter: return 13;
  case step::to_list:
  case step::sort_by: return 12;
  default: return 2;
  }
}

/// Bytes of a text, entries of a list or map; 1 of all else.
inline std::uint64_t size_for_cost(const value& v) {
  return v.what >= kind::string && v.what <= kind::map ? v.size : 1;
}

/// Of a call, by the sizes of its first and second argument.
std::uint64_t cost_of(price rule, std::uint64_t first, std::uint64_t second);

/// Of a call that runs. Strings count in characters.
std::uint64_t cost_of(price rule, const value& first, const value& second, evaluation& run);

/// Sets `fare` and `flat` of a node whose parts have theirs. Kubernetes runs several things for
/// less than it estimates, and what it gets through must get through here.
void set_fare(node& n);

/// What a call costs at worst; says in `gives` how large its result can be.
std::uint64_t estimate_call(const overload& called, const node& call, std::span<const type> given,
                            type& gives);

} // namespace troupe::cel
