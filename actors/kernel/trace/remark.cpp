#include "actors/kernel/trace/remark.hpp"

#include "actors/kernel/trace/trace_ring.hpp"

namespace troupe::kernel::trace {

void remark(const std::type_info& type, const happening& what) {
  const auto* during = this_thread().handling;
  if (!during || !during->writing)
    return;
  auto& ring = const_cast<recorder*>(during->of)->inside(); // no recorder is made const
  auto now = during->writing->started;
  record r{.id = ring.next_id(),
           .cause = current_cause(),
           .sender = during->path,
           .receiver = during->path,
           .type = {.rtti = &type},
           .enqueued = now - what.lasted.count(),
           .started = now - what.lasted.count(),
           .ended = now};
  r.name_object(what.object);
  if (raw(what.begun_with) != 0 && what.begun_with != r.cause)
    ring.write_causes(r.id, {&what.begun_with, 1});
  ring.write_text(r.id, what.by.text());
  ring.write(r);
  if (what.leads_on)
    this_thread().cause = r.id;
}

} // namespace troupe::kernel::trace
