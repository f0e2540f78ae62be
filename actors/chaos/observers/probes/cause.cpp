#include "actors/chaos/observers/probes/cause.hpp"

#include "actors/chaos/observers/objects/rest.hpp"
#include "config/base/process_names.hpp"

#include <algorithm>

namespace troupe::chaos::probes {
namespace {

using objects::counted;
using objects::seen;

constexpr duration node_returns_within = 15s;
constexpr duration death_is_known_within = 1500ms;
constexpr duration power_is_missed_within = 4s;
constexpr duration power_goes_within = 2s; // of the order, on a busy machine
constexpr duration longest_start = 1min; // an older pod does not fail for being slow to listen

const seen* service_at(const objects::store& all, const std::string& ns, const aim& at) {
  for (const auto* o : all.in(objects::kind::service, ns)) {
    auto is_port = [&](const auto& p) { return std::to_string(p.node_port) == at.port; };
    if (at.service.empty()
          ? o->service().cluster_ip == at.host || std::ranges::any_of(o->service().ports, is_port)
          : o->meta.name == at.service)
      return o;
  }
  return nullptr;
}

/// Null: it has none that is watched.
const seen* workload_above(const objects::store& all, const seen& pod) {
  using objects::kind;
  const auto* out = &pod;
  for (auto k : {kind::replica_set, kind::deployment, kind::stateful_set, kind::daemon_set})
    if (!out->owner(k).empty())
      if (const auto* above = all.find(k, pod.meta.ns, out->meta.controller()->name))
        out = above;
  return out == &pod ? nullptr : out;
}

void add_pod(const seen& pod, bool listed, sight& to) {
  const auto& p = pod.pod();
  to.pods.insert(pod.meta.name);
  if (!p.node.empty())
    to.nodes.insert(p.node);
  to.lingers = to.lingers || p.lingers;
  to.endpoints += listed ? 1 : 0;
  if (!pod.serves() && (to.ailing.empty() || pod.active()))
    to.ailing = objects::state_of(pod);
  for (const auto& c : p.containers)
    if (listed && !p.probed && c.started > to.unprobed_since) {
      to.unprobed = pod.meta.name;
      to.unprobed_since = c.started;
    }
}

std::string told(const blow& b) {
  return "fault " + std::to_string(b.number) + " (" + describe(b.what) + ")";
}

/// The newest that was in force at most `within` before `at`, or began while the request waited.
template <class Test>
const blow* newest(const std::vector<blow>& all, instant at, duration within, Test fits) {
  auto found = std::find_if(all.rbegin(), all.rend(), [&](const blow& b) {
    return b.at + b.what.lasts + within >= at && fits(b);
  });
  return found == all.rend() ? nullptr : &*found;
}

/// Whether it ended pods of the application.
bool took_pods(const fault& f, const sight& s) {
  if (f.kind == fault_kind::roll_workload)
    return false; // it keeps the application available
  if (facts_of(f.kind).strikes != target::pod)
    return f.kind == fault_kind::power_off && s.nodes.contains(member_of_process(f.process));
  const auto name = s.workload.substr(s.workload.find('/') + 1);
  return f.ns == s.ns
         && (s.pods.contains(f.pod) || (!name.empty() && f.pod.starts_with(name + '-')));
}

std::string what_is_known(const sight& s, const std::string& error, const blow* last) {
  auto out = "The cause is not known. A request ended with: " + error + ". ";
  if (s.service.empty() && s.pods.empty())
    out += "No Service or expected workload of the namespace " + s.ns + " fits the address. ";
  else
    out += std::to_string(s.endpoints) + " of " + counted(std::ssize(s.pods), "pod")
           + " were ready for requests" + (s.ailing.empty() ? "" : "; " + s.ailing) + ". ";
  return out
         + (last == nullptr ? "No fault was near." : "The last before it was " + told(*last) + '.');
}

std::optional<cause> by_placement(const sight& s, instant sent, const std::vector<blow>& blows) {
  using enum cause::kind;
  if (const auto* b = newest(blows, sent, node_returns_within, [&](const blow& x) {
        return x.what.kind == fault_kind::power_off
               && member_of_process(x.what.process) == s.entrance;
      }))
    return cause{dead_entrance,
                 "The URL is the address of " + s.entrance + ", which " + told(*b)
                   + " switched off. Put a load balancer before the nodes; the probe service/"
                   + (s.service.empty() ? "NAME" : s.service) + " acts as one."};
  const auto* b = newest(blows, sent, s.endpoints == 0 ? fault_memory : node_returns_within,
                         [&](const blow& x) { return took_pods(x.what, s); });
  if (b == nullptr)
    return {};
  if (s.replicas == 1 && !s.workload.starts_with("daemonset/"))
    return cause{one_replica, s.workload + " has only one replica, so nothing answered after "
                                + told(*b) + ". Run two or more, on different nodes."};
  if (b->what.kind == fault_kind::power_off && s.nodes.size() == 1)
    return cause{one_node, "All replicas of "
                             + (s.workload.empty() ? "the application" : s.workload) + " ran on "
                             + b->what.process + ", which lost power in " + told(*b)
                             + ". Spread them over the nodes with topologySpreadConstraints."};
  return {};
}

std::optional<cause> by_timing(const sight& s, instant sent, const std::vector<blow>& blows) {
  using enum cause::kind;
  const auto* b = newest(blows, sent, power_is_missed_within, [&](const blow& x) {
    const bool power = x.what.kind == fault_kind::power_off;
    return took_pods(x.what, s) && !(x.what.kind == fault_kind::delete_pod && s.lingers)
           && sent <= x.at + (power ? power_is_missed_within : death_is_known_within);
  });
  const bool young = !s.unprobed.empty() && sent - s.unprobed_since < longest_start;
  if (young && b == nullptr)
    return cause{no_readiness,
                 (s.workload.empty() ? "The application" : s.workload)
                   + " has no readiness probe, so the new container of the pod " + s.unprobed
                   + " got requests before it listened. Add a readinessProbe to the container."};
  if (b == nullptr || s.endpoints == 0)
    return {};
  if (b->what.kind == fault_kind::delete_pod)
    return cause{stops_early,
                 "The pod " + b->what.pod + " stopped answering in " + told(*b)
                   + " before the nodes had stopped sending to it, or its requests "
                     "had ended. See `kubectl get events` for ServiceRulesUnconfirmed. "
                     "Keep it serving after SIGTERM, or add a preStop sleep."};
  return cause{still_listed,
               "Requests went to a pod that had just died in " + told(*b)
                 + ", before the nodes knew of it. More replicas make that share smaller; clients "
                   "must try again."};
}

} // namespace

sight sight_of(const objects::store& all, const std::string& ns, const aim& at,
               const std::vector<expected>& ready) {
  sight out{.ns = ns};
  for (const auto& [key, node] : all.of(objects::kind::node))
    if (!at.host.empty() && (node->node().address == at.host || node->meta.name == at.host))
      out.entrance = node->meta.name;
  const objects::census here{all, ns};
  std::vector<const seen*> sources;
  std::set<std::string_view> listed;
  if (const auto* service = service_at(all, ns, at)) {
    out.service = service->meta.name;
    out.object = service->address();
    sources.push_back(service);
    for (const auto* e : here.endpoints_of(*service))
      if (e->ready)
        listed.insert(e->target.name);
  } else {
    for (const auto& e : ready)
      if (const auto* o = all.find(e.kind, ns, e.name))
        sources.push_back(o);
  }
  std::set<const seen*> workloads;
  for (const auto* source : sources)
    for (const auto* pod : here.pods_of(*source)) {
      if (out.pods.contains(pod->meta.name) || (pod->pod().ended() && !pod->meta.deleted))
        continue;
      add_pod(*pod, out.service.empty() ? pod->serves() : listed.contains(pod->meta.name), out);
      workloads.insert(workload_above(all, *pod));
    }
  if (const auto* only = workloads.size() == 1 ? *workloads.begin() : nullptr) {
    out.workload = only->title();
    out.object = only->address();
    out.replicas = only->workload().replicas;
  }
  return out;
}

bool was_in_flight(instant sent, const failure& why, const std::vector<blow>& blows) {
  return why.reason == reason::timeout // without a connection it is `unavailable`
         && std::ranges::any_of(blows, [&](const blow& b) {
              return b.what.kind == fault_kind::power_off && sent <= b.at + power_goes_within;
            });
}

cause cause_of(const sight& s, instant sent, const std::string& error,
               const std::vector<blow>& blows) {
  const auto* last = newest(blows, sent, fault_memory, [&](const blow& b) { return b.at <= sent; });
  auto out = by_placement(s, sent, blows);
  if (!out)
    out = by_timing(s, sent, blows);
  if (!out && s.endpoints == 0 && !s.pods.empty())
    out = {cause::kind::no_endpoint,
           "No endpoint was ready" + (last == nullptr ? "" : " after " + told(*last))
             + (s.ailing.empty() ? ", though the pods were" : ": " + s.ailing)
             + ". Run more replicas, or find out with `troupe why` what holds them back."};
  if (!out)
    out = {cause::kind::unknown, what_is_known(s, error, last)};
  out->object = s.object;
  return *out;
}

} // namespace troupe::chaos::probes
