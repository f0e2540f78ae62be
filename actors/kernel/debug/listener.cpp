#include "actors/kernel/debug/listener.hpp"

#include "actors/kernel/actor_inside.hpp"
#include "actors/kernel/process_registry.hpp"

namespace troupe::kernel {

void listen_to(process& in, const std::string& path, std::shared_ptr<listener> who) {
  auto& registry = in.inside();
  std::lock_guard lock{registry.mutex};
  for (auto [at, end] = registry.actors.equal_range(path); at != end; ++at)
    process::registry::inside_of(*at->second.core).watched = who || registry.witness;
  if (who)
    registry.listeners[path] = std::move(who);
  else
    registry.listeners.erase(path);
}

std::shared_ptr<listener> listener_of(const process& in, const std::string& path) {
  auto& registry = in.inside();
  std::lock_guard lock{registry.mutex};
  auto found = registry.listeners.find(path);
  return found == registry.listeners.end() ? nullptr : found->second;
}

} // namespace troupe::kernel
