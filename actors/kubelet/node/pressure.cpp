#include "actors/kubelet/node/pressure.hpp"

#include <algorithm>
#include <tuple>

namespace troupe::kubelet {

namespace {

constexpr std::int64_t critical = 2'000'000'000; // from this priority on a pod is the node's own

/// A pod that may go.
struct tenant {
  const pod* who = nullptr;
  std::int64_t used = 0;
  std::int64_t requested = 0;

  /// The greater, the sooner it goes.
  auto rank() const { return std::tuple(used > requested, -who->priority, used - requested); }
};

std::string in_kibibytes(std::int64_t bytes) { return std::to_string(bytes / 1024) + "Ki"; }

std::string greatest_of(const tenant& t, const std::vector<runtime::usage>& used) {
  std::string out;
  for (const auto& u : used) {
    const auto* c = u.pod_uid == t.who->meta.uid ? t.who->find(u.container_name) : nullptr;
    auto bytes = static_cast<std::int64_t>(u.memory_working_set);
    if (c != nullptr && bytes > c->requests.memory_bytes)
      out += "Container " + c->name + " was using " + in_kibibytes(bytes) + ", request is "
             + in_kibibytes(c->requests.memory_bytes) + ", has larger consumption of memory. ";
  }
  return out;
}

} // namespace

bool may_be_evicted(const pod& p) {
  return !p.is_static && p.priority < critical && !p.meta.deleted;
}

bool lacks_memory(const node_settings& settings, const runtime::machine_facts& machine) {
  return machine.memory_available < settings.least.memory.of(machine.memory_bytes);
}

std::optional<eviction> plan_eviction(const node_settings& settings,
                                      const runtime::machine_facts& machine,
                                      const std::vector<pod>& pods,
                                      const std::vector<runtime::usage>& used) {
  if (!lacks_memory(settings, machine))
    return std::nullopt;
  std::vector<tenant> all;
  for (const auto& p : pods) {
    if (!may_be_evicted(p))
      continue;
    tenant t{&p, 0, requests_of(p).memory_bytes};
    for (const auto& u : used)
      if (u.pod_uid == p.meta.uid)
        t.used += static_cast<std::int64_t>(u.memory_working_set);
    if (t.used > 0)
      all.push_back(t);
  }
  if (all.empty())
    return std::nullopt;
  auto first = std::max_element(all.begin(), all.end(),
                                [](const auto& a, const auto& b) { return a.rank() < b.rank(); });
  auto least = settings.least.memory.of(machine.memory_bytes);
  return eviction{first->who->meta.uid,
                  "The node was low on resource: memory. Threshold quantity: "
                    + in_kibibytes(static_cast<std::int64_t>(least)) + ", available: "
                    + in_kibibytes(static_cast<std::int64_t>(machine.memory_available)) + ". "
                    + greatest_of(*first, used)};
}

} // namespace troupe::kubelet
