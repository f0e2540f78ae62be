#include "actors/kubelet/node/admission.hpp"

#include "actors/kubelet/node/pressure.hpp"

#include <algorithm>

namespace troupe::kubelet {

namespace {

std::int64_t amount_in(const views::amounts& all, const std::string& name) {
  auto found = all.find(name);
  return found == all.end() ? 0 : found->second;
}

views::amounts with_its_place(const views::pod_demand& p) {
  constexpr std::int64_t most = std::int64_t{1}
                                << 50; // sums of what nobody checks must not overflow
  views::amounts out{{"pods", 1}};
  for (const auto& [name, amount] : p.requests)
    out.emplace(name, std::min(amount, most));
  return out;
}

bool collide(const views::host_port& a, const views::host_port& b) {
  auto everywhere = [](const std::string& ip) { return ip.empty() || ip == "0.0.0.0"; };
  return a.protocol == b.protocol && (everywhere(a.ip) || everywhere(b.ip) || a.ip == b.ip);
}

std::string too_little(const std::string& what, std::int64_t requested, std::int64_t used,
                       std::int64_t capacity) {
  return "Node didn't have enough resource: " + what + ", requested: " + std::to_string(requested)
         + ", used: " + std::to_string(used) + ", capacity: " + std::to_string(capacity);
}

} // namespace

views::amounts supply_of(const amounts& allocatable, std::uint32_t max_pods,
                         const device_counts& devices) {
  views::amounts out{{"pods", max_pods},
                     {"cpu", allocatable.cpu_milli},
                     {"memory", allocatable.memory_bytes},
                     {"ephemeral-storage", allocatable.ephemeral_bytes}};
  out.insert(allocatable.others.begin(), allocatable.others.end());
  for (const auto& [name, count] : devices)
    if (count.all > 0) // else its plugin is away, and a pod waits for it
      out[name] = static_cast<std::int64_t>(count.all);
  return out;
}

std::optional<refusal> tenancy::refuse(const views::pod_demand& p,
                                       const views::amounts& supply) const {
  for (const auto& ours : p.host_ports)
    for (auto [at, end] = ports_.equal_range(ours.port); at != end; ++at)
      if (collide(ours, at->second))
        return refusal{"NodePorts", "Predicate NodePorts failed: node(s) didn't have free ports "
                                    "for the requested pod ports"};
  for (const auto& [name, wanted] : with_its_place(p)) {
    auto used = amount_in(used_, name);
    auto all = amount_in(supply, name);
    if (wanted > 0 && wanted > all - used && (supply.contains(name) || !is_extended(name)))
      return refusal{"OutOf" + name, too_little(name, wanted, used, all)};
  }
  return std::nullopt;
}

void tenancy::take(const views::pod_demand& p) {
  release(p.meta.uid);
  const auto& its = shares_[p.meta.uid] = {with_its_place(p), p.host_ports};
  for (const auto& [name, amount] : its.requests)
    used_[name] += amount;
  for (const auto& port : its.ports)
    ports_.emplace(port.port, port);
}

bool tenancy::release(const std::string& uid) {
  auto its = shares_.extract(uid);
  if (its.empty())
    return false;
  for (const auto& [name, amount] : its.mapped().requests)
    if ((used_[name] -= amount) == 0)
      used_.erase(name);
  for (const auto& port : its.mapped().ports)
    ports_.erase(std::find_if(ports_.lower_bound(port.port), ports_.end(),
                              [&](const auto& one) { return one.second == port; }));
  return true;
}

tenancy::resized tenancy::resize(const std::string& uid, const views::amounts& wanted,
                                 const views::amounts& supply) {
  auto found = shares_.find(uid);
  if (found == shares_.end())
    return {.lacks = "The pod has no place on the node"};
  auto& has = found->second.requests;
  resized out;
  for (const auto& [name, amount] : wanted) {
    auto all = amount_in(supply, name);
    auto others = amount_in(used_, name) - has[name];
    if (amount <= has[name] || amount <= all - others)
      continue;
    if (amount > all)
      return {.lacks = "Node didn't have enough capacity: " + name + ", requested: "
                       + std::to_string(amount) + ", capacity: " + std::to_string(all),
              .never = true};
    out.lacks = too_little(name, amount, others, all);
  }
  if (!out.lacks.empty())
    return out;
  for (const auto& [name, amount] : wanted) {
    out.frees = out.frees || amount < has[name];
    used_[name] += amount - std::exchange(has[name], amount);
  }
  return out;
}

std::optional<refusal> refuse_by_labels(const views::pod_demand& p, const api::string_map& labels) {
  auto meets = [&](const views::node_term& term) {
    return api::label_selector{term.labels}.matches(labels)
           && api::label_selector{term.fields}.matches({{"metadata.name", p.node}});
  };
  if (std::ranges::includes(labels, p.node_selector)
      && (!p.has_node_terms || std::ranges::any_of(p.node_terms, meets)))
    return std::nullopt;
  return refusal{"NodeAffinity", "Predicate NodeAffinity failed: node(s) didn't match Pod's node "
                                 "affinity/selector"};
}

std::optional<refusal> refuse_by_pressure(const views::pod_demand& p, qos class_,
                                          const pressure& now) {
  auto tolerates = [](const views::toleration& t) {
    return t.tolerates({.key = "node.kubernetes.io/memory-pressure", .effect = "NoSchedule"});
  };
  auto for_memory =
    now.memory && class_ == qos::best_effort && std::ranges::none_of(p.tolerations, tolerates);
  if (p.priority >= critical_priority || !(for_memory || now.disk || now.pids))
    return std::nullopt;
  auto names = std::string{now.memory ? " MemoryPressure" : ""} + (now.disk ? " DiskPressure" : "")
               + (now.pids ? " PIDPressure" : "");
  return refusal{"Evicted", "The node had condition: [" + names.substr(1) + "]. "};
}

} // namespace troupe::kubelet
