// A controller that starts while `troupe record` listens to its path gets its registration from
// the listener, which notes every call of it (actors/debug/replay).
#pragma once

#include "actors/controllers/registrations.hpp"
#include "actors/kernel/debug/listener.hpp"

namespace troupe::control {

class recorder : public kernel::listener {
public:
  /// `custom`: of the garbage collector; null for all others.
  virtual registration make(const dependencies& with,
                            std::shared_ptr<collector::custom_kinds_board> custom) = 0;
};

/// Null: nobody records it.
inline std::shared_ptr<recorder> recorder_at(const kernel::place& at) {
  return std::dynamic_pointer_cast<recorder>(kernel::listener_of(*at.process, at.path));
}

} // namespace troupe::control
