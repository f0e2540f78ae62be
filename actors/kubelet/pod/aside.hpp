// When a pod whose worker keeps dying is set aside, and what of it is enough to end it. Pure.
#pragma once

#include "config/api/object.hpp"
#include "config/base/clock.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace troupe::kubelet {

/// The deaths of one pod's worker. Times are monotonic.
class death_record {
public:
  static constexpr std::uint32_t tolerated = 4; // deaths in a row
  static constexpr duration calm = 1min;        // without a death: the row ends
  static constexpr duration rest = 5min;        // until the pod is tried again

  /// True: this death sets the pod aside.
  bool died(duration now);
  /// True: the pod was set aside, and its rest ends now.
  bool resume(duration now);
  bool aside() const { return since_.has_value(); }

private:
  std::uint32_t in_a_row_ = 0;
  duration last_{};
  std::optional<duration> since_;
};

/// For the pod's event. `why`: what its worker died of last.
std::string aside_message(const std::string& actor, const std::string& why);

/// The pod without its spec, labels and annotations, and with little of its status: what killed
/// its worker is not in it.
api::object_ptr stripped(const api::object& pod);

} // namespace troupe::kubelet
