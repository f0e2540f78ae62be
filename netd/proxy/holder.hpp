// Which Service has a way that several want: an address that changes hands, or a stand-in's. Pure.
#pragma once

#include <algorithm>

namespace troupe::netd {

/// `wanted` maps Services' names to something with a way `to`. The first with endpoints, or else
/// the first of all; the end if it is empty.
template <class Wishes> auto holder_among(Wishes& wanted) {
  const auto serving =
    std::ranges::find_if(wanted, [](const auto& one) { return !one.second.to.endpoints.empty(); });
  return serving != wanted.end() ? serving : wanted.begin();
}

} // namespace troupe::netd
