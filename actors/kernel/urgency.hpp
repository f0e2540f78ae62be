// What keeps the cluster alive goes before other work (docs/adr/0043).
//
//   const kernel::urgently now;
//   self->ask(api, renewal, 5s).then(...);
//
// An urgent message overtakes the others in its mailbox, and its actor overtakes those that wait
// for a thread. A full mailbox or link has room left for it. On a link it takes the control lane;
// the other process receives an ordinary message. The answer to an urgent ask is urgent.
#pragma once

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>

namespace troupe::kernel {

class actor_core;

/// While one lives, the asks and timers of this thread are urgent. Tells never are: protocols rely
/// on their order.
class urgently {
public:
  explicit urgently(bool is = true);
  urgently(const urgently&) = delete;
  urgently& operator=(const urgently&) = delete;
  ~urgently();

private:
  bool before_;
};

/// In a handler: whether the message at hand is urgent.
bool is_urgent(const actor_core& self);

namespace detail {
bool sends_urgently();
void put_first(const caf::strong_actor_ptr& actor);
} // namespace detail

/// From now on this actor gets a thread before ordinary ones do; its messages keep their order.
/// Requires the actor itself, not a stable handle.
template <class Handle> Handle put_first(Handle actor) {
  detail::put_first(caf::actor_cast<caf::strong_actor_ptr>(actor));
  return actor;
}

} // namespace troupe::kernel
