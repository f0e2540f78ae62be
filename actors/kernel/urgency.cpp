#include "actors/kernel/urgency.hpp"

#include "actors/kernel/actor_inside.hpp"
#include "actors/kernel/process_registry.hpp"

#include <utility>

namespace troupe::kernel {
namespace {
thread_local bool in_urgent_scope = false;
}

urgently::urgently(bool is) : before_(std::exchange(in_urgent_scope, is)) {}
urgently::~urgently() { in_urgent_scope = before_; }

bool is_urgent(const actor_core& self) {
  const auto* current = self.scheduled().current_mailbox_element();
  return current != nullptr && current->mid.is_urgent_message();
}

bool detail::sends_urgently() { return in_urgent_scope; }

void detail::put_first(const caf::strong_actor_ptr& actor) {
  const auto* core = dynamic_cast<const actor_core*>(actor->get());
  invariant(core != nullptr, "only an actor of the kernel can be put first");
  process::registry::inside_of(*core).turn->hurry(); // never calmed
}

} // namespace troupe::kernel
