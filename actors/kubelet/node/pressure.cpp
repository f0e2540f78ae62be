#include "actors/kubelet/node/pressure.hpp"

#include <algorithm>
#include <tuple>

namespace troupe::kubelet {

namespace {

/// Of memory the less of what the machine has left, and of what pods may still take together.
runtime::stock stock_of(scarce what, const node_settings& settings,
                        const runtime::machine_facts& machine) {
  switch (what) {
  case scarce::disk: return {machine.disk_bytes, machine.disk_available};
  case scarce::inodes: return {machine.inodes, machine.inodes_available};
  case scarce::image_disk: return machine.image_bytes;
  case scarce::image_inodes: return machine.image_inodes;
  case scarce::pids: return machine.pids;
  case scarce::memory: break;
  }
  runtime::stock out{machine.memory_bytes, machine.memory_available};
  if (auto limit = limits_of_all(settings, machine).memory_bytes; limit > 0) {
    auto most = static_cast<std::uint64_t>(limit);
    out.available = std::min(out.available, most - std::min(most, machine.pods_memory));
  }
  return out;
}

bool is_below(const runtime::stock& is, const threshold& least) {
  return is.all > 0 && is.available < least.of(is.all);
}

bool pressure::*condition_for(scarce what) {
  if (what == scarce::memory)
    return &pressure::memory;
  return what == scarce::pids ? &pressure::pids : &pressure::disk;
}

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
  return !p.is_static && p.priority < critical_priority && !p.meta.deleted;
}

pressure pressure_watch::see(const node_settings& settings, const runtime::machine_facts& machine,
                             instant now) {
  pressure out;
  for (auto what : {scarce::memory, scarce::disk, scarce::inodes, scarce::image_disk,
                    scarce::image_inodes, scarce::pids}) {
    auto is = stock_of(what, settings, machine);
    auto soft = settings.soft.find(what);
    if (soft == settings.soft.end() || !is_below(is, soft->second.least))
      soft_since_.erase(what);
    else if (now - soft_since_.try_emplace(what, now).first->second >= soft->second.after)
      out.overdue.insert(what);
    if (soft_since_.contains(what) || is_below(is, settings.least.of(what)))
      last_below_[what] = now;
    if (last_below_.contains(what) && now - last_below_[what] <= settings.transition)
      out.*condition_for(what) = true;
  }
  return out;
}

std::optional<shortage> shortage_of(std::initializer_list<scarce> kinds,
                                    const node_settings& settings,
                                    const runtime::machine_facts& machine, const pressure& known) {
  std::optional<shortage> soft;
  for (auto what : kinds) {
    if (!(known.*condition_for(what)))
      continue;
    auto is = stock_of(what, settings, machine);
    if (const auto& hard = settings.least.of(what); is_below(is, hard))
      return shortage{what, hard.of(is.all), is.available};
    if (!soft && known.overdue.contains(what) && is_below(is, settings.soft.at(what).least))
      soft = shortage{what, settings.soft.at(what).least.of(is.all), is.available,
                      std::max(settings.soft_pod_grace, no_grace)};
  }
  return soft;
}

std::optional<eviction> plan_eviction(const shortage& lack, const std::vector<pod>& pods,
                                      const std::vector<runtime::usage>& used) {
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
  return eviction{first->who->meta.uid,
                  "The node was low on resource: memory. Threshold quantity: "
                    + in_kibibytes(static_cast<std::int64_t>(lack.least))
                    + ", available: " + in_kibibytes(static_cast<std::int64_t>(lack.available))
                    + ". " + greatest_of(*first, used),
                  lack.grace};
}

} // namespace troupe::kubelet
