#include "actors/kernel/debug/vitals.hpp"

#include "actors/kernel/actor_inside.hpp"
#include "actors/kernel/process_registry.hpp"

namespace troupe::kernel {
namespace {

std::int64_t oldest_of(const actor_core& core) {
  auto& inside = process::registry::inside_of(core);
  std::lock_guard lock{inside.lock};
  return inside.notes.oldest();
}

} // namespace

std::vector<vitals> vitals_of(const process& of) {
  constexpr auto relaxed = std::memory_order_relaxed;
  auto& registry = of.inside();
  auto now = of.now().time_since_epoch();
  const duration stamped = registry.real_time ? duration{trace::fast_now()} : now;
  std::vector<vitals> out;
  std::lock_guard lock{registry.mutex};
  for (const auto& [path, entry] : registry.actors) {
    auto status = process::registry::status(entry);
    const auto& work = process::registry::inside_of(*entry.core).work;
    vitals one{.path = path,
               .id = entry.address->id(),
               .restarts = status.restarts,
               .last_death = std::move(status.last_death),
               .waiting = status.mailbox,
               .messages = status.messages,
               .worked = duration{work.worked.load(relaxed)},
               .waited = duration{work.waited.load(relaxed)}};
    const auto& counted = process::registry::inside_of(*entry.core).counted;
    one.spent = {.visited = counted.visited.load(relaxed),
                 .parsed = counted.parsed.load(relaxed),
                 .allocated = counted.allocated.load(relaxed)};
    if (auto since = work.since.load(relaxed); since != 0) {
      const auto* type = work.type.load(relaxed);
      one.at_hand = type ? trace::name_of({.rtti = type}) : "a signal";
      one.at_hand_for = std::max(now - duration{since}, duration{});
    }
    if (auto sent = oldest_of(*entry.core); sent != 0)
      one.behind = std::max(stamped - duration{sent}, duration{});
    out.push_back(std::move(one));
  }
  return out;
}

std::vector<restart_note> restarts_of(const process& of) {
  std::lock_guard lock{of.inside().mutex};
  return {of.inside().restarts.begin(), of.inside().restarts.end()};
}

std::vector<duration> recent_times(process& of, std::string_view type, std::uint64_t records) {
  const auto& ring = of.tracer().inside();
  std::unordered_map<const std::type_info*, bool> meant; // naming a type is what costs
  std::vector<duration> out;
  auto end = ring.end();
  trace::record r;
  for (auto at = std::max(ring.begin(), end - std::min(end, records)); at < end; ++at) {
    if (!ring.read(at, r) || r.what != trace::record::kind::message || !r.type.rtti)
      continue;
    auto [known, fresh] = meant.try_emplace(r.type.rtti);
    if (fresh)
      known->second = trace::name_of(r.type) == type;
    if (known->second)
      out.emplace_back(r.ended - r.started);
  }
  return out;
}

} // namespace troupe::kernel
