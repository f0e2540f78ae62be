// Which container has which devices of one resource. Pure.
#pragma once

#include "config/base/result.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace troupe::devices {

using ids = std::set<std::string>;

struct claim {
  std::string pod; // its uid
  std::string container;
  std::size_t count = 0;
  bool ends = false; // an init container: those after it use its devices again
};

/// What a claim may be given.
struct offer {
  ids first; // its own from before, else those that its pod has had for others
  ids free;
};

struct holding {
  ids devices;
  bool ends = false;
  bool operator==(const holding&) const = default;
};
/// By pod and container.
using holdings = std::map<std::pair<std::string, std::string>, holding>;

offer offer_for(const claim& wanted, const holdings& held, const ids& healthy);
/// Of `first`, then of the free ones that are preferred, then of the others. Fails when they are
/// too few.
result<ids> choose(std::size_t count, const offer& from, const ids& preferred);

/// The holdings by resource, as they are kept on the disk.
std::string to_text(const std::map<std::string, holdings>& all);
result<std::map<std::string, holdings>> from_text(std::string_view text);

} // namespace troupe::devices
