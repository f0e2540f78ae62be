// Objects as the observers see them, in the namespace "ns"; an object's uid is its name.
#pragma once

#include "actors/chaos/observers/objects/history.hpp"

namespace troupe::chaos::objects::samples {

inline const instant start = instant{} + 1000h;

inline seen object(kind k, const std::string& name, decltype(seen::facts) facts) {
  return {.kind = k,
          .meta = {.name = name, .ns = k == kind::node ? "" : "ns", .uid = name, .generation = 1},
          .facts = std::move(facts)};
}

/// A copy in which `edit` has changed the facts.
template <class Facts, class Edit> seen with(seen o, Edit edit) {
  edit(std::get<Facts>(o.facts));
  return o;
}

inline seen owned(seen o, kind k, const std::string& owner) {
  o.meta.owners = {
    {std::string{row_of(k).version}, std::string{row_of(k).name}, owner, owner, true}};
  return o;
}

inline seen labelled(seen o, std::string_view key, const std::string& value) {
  o.meta.labels[std::string{key}] = value;
  return o;
}

inline seen deleted(seen o) {
  o.meta.deleted = start;
  o.meta.grace = 2;
  return o;
}

inline seen pending(const std::string& name, const std::string& node = "") {
  return object(kind::pod, name, pod_facts{.node = node});
}

inline seen running(const std::string& name, const std::string& node = "n1",
                    const std::string& ip = "", const std::string& run = "containerd://1") {
  return object(kind::pod, name,
                pod_facts{.node = node,
                          .phase = "Running",
                          .ip = ip,
                          .ready = true,
                          .containers = {{.name = "main", .id = run, .running = true}}});
}

inline seen unready(seen pod) {
  return with<pod_facts>(std::move(pod), [](auto& p) { p.ready = false; });
}

inline seen ended(seen pod) {
  return with<pod_facts>(std::move(pod), [](auto& p) {
    p.phase = "Failed";
    p.ready = p.containers.at(0).running = false;
    p.containers.at(0).ended = true;
  });
}

inline seen machine(const std::string& name, const std::string& address = "",
                    std::int64_t pods = 110) {
  return object(kind::node, name,
                node_facts{.ready = true, .address = address, .allocatable = {{"pods", pods}}});
}

inline seen service(const std::string& name, const std::string& ip, std::int64_t node_port = 0) {
  return object(kind::service, name,
                service_facts{.cluster_ip = ip,
                              .selector = {{"app", name}},
                              .ports = {{.name = "http", .port = 80, .node_port = node_port}}});
}

inline seen slice(const std::string& of, const std::vector<seen>& pods) {
  std::vector<views::endpoint> all;
  for (const auto& p : pods)
    all.push_back({.address = p.pod().ip,
                   .node = p.pod().node,
                   .target = {.kind = "Pod", .name = p.meta.name}});
  return owned(
    labelled(object(kind::endpoint_slice, of + "-s", all), "kubernetes.io/service-name", of),
    kind::service, of);
}

/// At rest, by its status.
inline seen set_of(kind k, const std::string& name, std::int64_t replicas) {
  return object(k, name,
                workload_facts{.replicas = replicas,
                               .surge = k == kind::deployment ? 1 : 0,
                               .unavailable = k == kind::replica_set ? replicas : 1,
                               .updates = k != kind::replica_set,
                               .ordered = k == kind::stateful_set,
                               .observed_generation = 1,
                               .pods = replicas,
                               .updated = replicas,
                               .ready = replicas});
}

inline store store_of(const std::vector<seen>& all) {
  store out;
  for (const auto& o : all)
    out.of(o.kind)[{o.meta.ns, o.meta.name}] = std::make_shared<const seen>(o);
  return out;
}

inline bool says(const std::string& text, std::string_view words) {
  return text.find(words) != std::string::npos;
}

} // namespace troupe::chaos::objects::samples
