#include "actors/chaos/observers/objects/breach.hpp"

namespace troupe::chaos::objects {
namespace {

bool holds_back(fault_kind k) {
  using enum fault_kind;
  return k == pause_actor || k == slow_actor || k == delay_messages || k == freeze_process
         || k == cut_link || k == slow_link || k == lossy_link || k == slow_disk;
}

bool ends_containers(const fault& f, const excuse& e) {
  using enum fault_kind;
  if (f.kind == kill_container)
    return f.pod == e.pod;
  if (f.process != e.node)
    return false;
  if (f.kind == kill_actor) // the pods' workers are below "work"; the runtime is not
    return e.by == excuse::faults::ending_simulated && f.actor.find("/work") == std::string::npos;
  return f.kind == kill_process || f.kind == power_off || f.kind == kill_containerd;
}

} // namespace

bool explains(const fault& f, const excuse& e) {
  switch (e.by) {
  case excuse::faults::none: return false;
  case excuse::faults::any: return true;
  case excuse::faults::holding_back: return holds_back(f.kind);
  case excuse::faults::deleting_pods:
    return f.kind == fault_kind::delete_pod && f.pod.starts_with(e.pod);
  case excuse::faults::ending_pod:
  case excuse::faults::ending_simulated: return ends_containers(f, e);
  }
  return false;
}

void remarks::broke(const char* invariant, const step& in, const seen& about,
                    const std::string& what, excuse unless) {
  breaches.push_back(
    {.invariant = invariant,
     .at = in.at,
     .sentence = what + " (resourceVersion " + to_string(about.meta.version) + ").",
     .object = about.address(),
     .unless = std::move(unless)});
}

} // namespace troupe::chaos::objects
