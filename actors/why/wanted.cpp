// Which objects are read to explain one: what it refers to, what refers to it, the events about it.
#include "actors/why/explain.hpp"
#include "actors/why/placement.hpp"
#include "actors/why/remains.hpp"
#include "actors/why/workload.hpp"
#include "config/schema/schema.hpp"

#include <algorithm>
#include <set>

namespace troupe::why {
namespace {

using reads = std::vector<read>;

read events_about(const std::string& ns, const std::string& name) {
  return {.plural = "events", .ns = ns, .fields = "involvedObject.name=" + name};
}

read all_in(std::string plural, std::string ns, std::string group = {}) {
  return {.group = std::move(group), .plural = std::move(plural), .ns = std::move(ns)};
}

read one(std::string plural, std::string ns, std::string name) {
  return {.plural = std::move(plural), .ns = std::move(ns), .name = std::move(name)};
}

void add(reads& out, reads more) { out.insert(out.end(), more.begin(), more.end()); }

/// ConfigMaps and Secrets that must be there for the pod to start.
void add_sources(const json& pod, reads& out) {
  auto ns = namespace_of(pod);
  auto want = [&](const char* plural, const std::string& name) {
    if (!name.empty() && out.size() < 40)
      out.push_back(one(plural, ns, name));
  };
  for (const auto& c : containers_of(pod)) {
    for (const auto& e : list(c.spec, {"env"})) {
      want("configmaps", text(e, {"valueFrom", "configMapKeyRef", "name"}));
      want("secrets", text(e, {"valueFrom", "secretKeyRef", "name"}));
    }
    for (const auto& e : list(c.spec, {"envFrom"})) {
      want("configmaps", text(e, {"configMapRef", "name"}));
      want("secrets", text(e, {"secretRef", "name"}));
    }
  }
  for (const auto& v : list(pod, {"spec", "volumes"})) {
    want("configmaps", text(v, {"configMap", "name"}));
    want("secrets", text(v, {"secret", "secretName"}));
  }
}

void for_pod(const json& pod, reads& out, bool asked_itself) {
  auto ns = namespace_of(pod);
  auto node = text(pod, {"spec", "nodeName"});
  auto phase = text(pod, {"status", "phase"});
  out.push_back(events_about(ns, name_of(pod)));
  if (!node.empty())
    out.push_back(one("nodes", "", node));
  if (is_deleted(pod)) {
    out.push_back(one("namespaces", "", ns));
    if (const auto* owner = controller_of(pod))
      out.push_back(events_about(ns, text(*owner, {"name"})));
    return;
  }
  bool placeable = node.empty() && phase != "Failed" && phase != "Succeeded"
                   && list(pod, {"spec", "schedulingGates"}).empty();
  if (placeable || (asked_itself && holds(pod, "Ready")))
    add(out, reads_for_placement(pod));
  auto all = containers_of(pod);
  if (std::any_of(all.begin(), all.end(), [](const container_view& c) {
        return c.waiting() == "ContainerCreating" || c.waiting() == "PodInitializing"
               || c.waiting() == "CreateContainerConfigError";
      }))
    add_sources(pod, out);
}

void for_samples(std::vector<const json*> pods, reads& out) {
  std::erase_if(pods, [](const json* p) { return holds(*p, "Ready") && !is_deleted(*p); });
  for (const auto* pod : samples_of(pods))
    for_pod(*pod, out, false);
}

void for_workload(const facts& f, const json& o, reads& out) {
  auto ns = namespace_of(o);
  out.push_back(all_in("pods", ns));
  if (text(o, {"kind"}) == "Deployment")
    out.push_back(all_in("replicasets", ns, "apps"));
  if (condition(o, "ReplicaFailure") != nullptr || refused_creation(f, o) != nullptr)
    out.push_back(all_in("resourcequotas", ns));
  for_samples(pods_of(f, o), out);
}

void for_service(const facts& f, const json& o, reads& out) {
  auto ns = namespace_of(o);
  const auto& selector = at(o, {"spec", "selector"});
  out.push_back(all_in("endpointslices", ns, "discovery.k8s.io"));
  if (!selector.is_object() || selector.empty())
    return;
  out.push_back(all_in("pods", ns));
  auto pods = all(f, "pods", ns);
  std::erase_if(pods, [&](const json* p) {
    return !has_labels(at(*p, {"metadata", "labels"}), selector);
  });
  if (std::none_of(pods.begin(), pods.end(), [](const json* p) { return holds(*p, "Ready"); }))
    for_samples(std::move(pods), out);
}

/// Of a custom kind the version is known from its definition only.
std::string version_of(const facts& f, const remaining& what, reads& out) {
  for (const auto* r : schema::built_in()->resources())
    if (r->plural == what.plural && r->group == what.group)
      return std::string{r->version};
  auto name = what.plural + "." + what.group;
  if (const auto* definition = find(f, "customresourcedefinitions", "", name)) {
    for (const auto& v : list(*definition, {"spec", "versions"}))
      if (flag(v, {"served"}))
        return text(v, {"name"});
    return {};
  }
  out.push_back(
    {.group = "apiextensions.k8s.io", .plural = "customresourcedefinitions", .name = name});
  return {};
}

void for_namespace(const facts& f, const json& o, reads& out) {
  if (!is_deleted(o))
    return;
  for (const auto& what : remains_of(o))
    if (auto version = version_of(f, what, out); !version.empty() && out.size() < 40)
      out.push_back(
        {.group = what.group, .version = version, .plural = what.plural, .ns = name_of(o)});
  for_samples(all(f, "pods", name_of(o)), out);
}

void for_claim(const json& o, reads& out) {
  out.push_back(all_in("pods", namespace_of(o)));
  out.push_back(all_in("persistentvolumes", ""));
  out.push_back(all_in("storageclasses", "", "storage.k8s.io"));
}

void for_node(const json& o, reads& out) {
  out.push_back({.group = "coordination.k8s.io",
                 .plural = "leases",
                 .ns = "kube-node-lease",
                 .name = name_of(o)});
  if (!holds(o, "Ready"))
    out.push_back({.plural = "pods", .fields = "spec.nodeName=" + name_of(o)});
}

/// The controllers above, one a round.
void for_field(const facts& f, const json& o, reads& out) {
  for (auto& above : owners_of(f, o))
    out.push_back(std::move(above.from));
}

/// Of an object that is not there: what is like it, and what was said of it.
void for_missing(const facts& f, reads& out) {
  const auto& q = f.about;
  out.push_back(events_about(q.ns, q.name));
  auto like = read_of(q);
  like.name.clear();
  like.names_only = true;
  out.push_back(like);
  if (!q.ns.empty())
    out.push_back(one("namespaces", "", q.ns));
}

void for_object(const facts& f, const json& o, reads& out) {
  out.push_back(events_about(namespace_of(o), name_of(o)));
  switch (subject_of_kind(f.about.kind)) {
  case subject::pod: return for_pod(o, out, true);
  case subject::cron_job: return;
  case subject::job:
  case subject::workload: return for_workload(f, o, out);
  case subject::service: return for_service(f, o, out);
  case subject::name_space: return for_namespace(f, o, out);
  case subject::claim: return for_claim(o, out);
  case subject::node: return for_node(o, out);
  case subject::volume: return;
  case subject::every:
  case subject::any:
    if (is_deleted(o) && !namespace_of(o).empty())
      out.push_back(all_in("pods", namespace_of(o)));
  }
}

} // namespace

std::vector<read> wanted(const facts& f) {
  if (f.about.what != matter::object)
    return {};
  reads all{read_of(f.about)};
  if (const auto* o = subject_of(f)) {
    if (f.about.field.empty())
      for_object(f, *o, all);
    else
      for_field(f, *o, all);
    if (f.about.field.find("nodeName") != std::string::npos)
      for_pod(*o, all, true);
  } else if (auto asked = f.replies.find(read_of(f.about));
             asked != f.replies.end() && asked->second.refused->reason == reason::not_found) {
    for_missing(f, all);
  }
  reads out;
  std::set<read> seen;
  for (auto& r : all)
    if (!f.replies.contains(r) && seen.insert(r).second)
      out.push_back(std::move(r));
  return out;
}

} // namespace troupe::why
