#include "actors/chaos/observers/objects/seen.hpp"

#include "config/api/peek.hpp"
#include "config/api/views/node.hpp"
#include "config/api/views/parts.hpp"
#include "config/api/views/read_share.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::chaos::objects {
namespace {

using views::reader;

// In the order of `kind`.
constexpr std::array<kind_row, kind_count> rows{{
  {kind::node, "Node", "v1", "nodes"},
  {kind::pod, "Pod", "v1", "pods"},
  {kind::service, "Service", "v1", "services"},
  {kind::endpoint_slice, "EndpointSlice", "discovery.k8s.io/v1", "endpointslices"},
  {kind::deployment, "Deployment", "apps/v1", "deployments"},
  {kind::replica_set, "ReplicaSet", "apps/v1", "replicasets"},
  {kind::stateful_set, "StatefulSet", "apps/v1", "statefulsets"},
  {kind::daemon_set, "DaemonSet", "apps/v1", "daemonsets"},
  {kind::job, "Job", "batch/v1", "jobs"},
  {kind::revision, "ControllerRevision", "apps/v1", "controllerrevisions"},
}};
constexpr std::string_view simulated_runtime = "simulated:";

/// As the API validates counts; sums and products of two cannot overflow.
std::int64_t int32(std::int64_t n) { return std::clamp<std::int64_t>(n, 0, INT32_MAX); }

bool is_true(reader status, std::string_view type) {
  bool found = false;
  status["conditions"].each(
    [&](reader c) { found = found || (c["type"].view() == type && c["status"].view() == "True"); });
  return found;
}

container_facts read_container(reader c) {
  auto state = c["state"];
  container_facts out{.name = c["name"].text(),
                      .id = c["containerID"].text(),
                      .restarts = c["restartCount"].number(),
                      .running = static_cast<bool>(state["running"]),
                      .ended = static_cast<bool>(state["terminated"]),
                      .started = state["running"]["startedAt"].time().value_or(instant{}),
                      .waits = state["waiting"]["reason"].text()};
  if (auto end = c["lastState"]["terminated"])
    out.last_end =
      end["reason"].text("Error") + ", exit code " + std::to_string(end["exitCode"].number());
  return out;
}

result<pod_facts> read_pod(const api::object& o) {
  OR_RETURN(auto demand, views::pod_demand::from(o));
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  auto status = root["status"];
  auto policy = spec["restartPolicy"].view("Always");
  pod_facts out{.node = std::move(demand.node),
                .phase = status["phase"].text("Pending"),
                .ip = spec["hostNetwork"].flag() ? "" : status["podIP"].text(),
                .ready = is_true(status, "Ready"),
                .stays = policy == "Always",
                .once = policy == "Never",
                .disrupted = is_true(status, "DisruptionTarget"),
                .own_scheduler =
                  spec["schedulerName"].view("default-scheduler") != "default-scheduler",
                .requests = std::move(demand.requests),
                .host_ports = std::move(demand.host_ports)};
  spec["readinessGates"].each([&](reader) { out.probed = true; });
  spec["containers"].each([&](reader c) {
    out.probed = out.probed || c["readinessProbe"] || c["startupProbe"];
    out.lingers = out.lingers || c["lifecycle"]["preStop"];
    if (c["restartPolicy"])
      out.stays = out.once = false;
  });
  spec["initContainers"].each([&](reader c) { // a rule may start all containers over
    out.once = out.once && !c["restartPolicyRules"];
  });
  status["containerStatuses"].each([&](reader c) { out.containers.push_back(read_container(c)); });
  return out;
}

result<node_facts> read_node(const api::object& o) {
  OR_RETURN(auto view, views::node::from(o));
  OR_RETURN(auto supply, views::node_supply::from(o));
  const auto* ready = views::find(view.conditions, "Ready");
  auto runtime = api::peek_text(*o.body, {"status", "nodeInfo", "containerRuntimeVersion"});
  return node_facts{.ready = ready != nullptr && ready->status == "True",
                    .simulated = runtime.starts_with(simulated_runtime),
                    .address = std::move(view.internal_ip),
                    .subnet = std::move(view.pod_cidr),
                    .taints = std::move(view.taints),
                    .allocatable = std::move(supply.allocatable)};
}

result<service_facts> read_service(const api::object& o) {
  OR_RETURN(auto view, views::service::from(o));
  return service_facts{.cluster_ip = view.headless() ? "" : view.cluster_ip,
                       .selector = view.type == "ExternalName" ? api::string_map{} : view.selector,
                       .ports = std::move(view.ports),
                       .lists_unready = view.publish_not_ready,
                       .local =
                         api::peek_text(*o.body, {"spec", "externalTrafficPolicy"}) == "Local"};
}

void read_strategy(kind k, reader spec, workload_facts& to) {
  const bool deployment = k == kind::deployment;
  auto strategy = spec[deployment ? "strategy" : "updateStrategy"];
  auto rolling = strategy["rollingUpdate"];
  auto type = strategy["type"].view("RollingUpdate");
  to.updates = type != "OnDelete" && !spec["paused"].flag() && rolling["partition"].number() == 0;
  if (type != "RollingUpdate")
    return;
  auto pods = [&](const char* field, std::int64_t otherwise, bool round_up) {
    auto share = views::read_share(rolling[field], {deployment ? 25 : otherwise, deployment});
    share.value = int32(share.value);
    return share.of(to.replicas, round_up);
  };
  to.surge = pods("maxSurge", 0, true);
  to.unavailable = pods("maxUnavailable", 1, !deployment);
  if (to.unavailable == 0 && to.surge == 0) // that would stand still
    to.unavailable = 1;
}

result<workload_facts> read_workload(kind k, const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  auto status = root["status"];
  const bool daemons = k == kind::daemon_set;
  workload_facts out{
    .replicas =
      int32(daemons ? status["desiredNumberScheduled"].number() : spec["replicas"].number(1)),
    .template_hash = std::hash<std::string>{}(spec["template"].raw()),
    .ordered = k == kind::stateful_set && spec["podManagementPolicy"].view() != "Parallel",
    .first_ordinal = int32(spec["ordinals"]["start"].number()),
    .observed_generation = status["observedGeneration"].number(),
    .pods = status[daemons ? "currentNumberScheduled" : "replicas"].number(),
    .updated = status[daemons ? "updatedNumberScheduled" : "updatedReplicas"].number(),
    .ready = status[daemons ? "numberReady" : "readyReplicas"].number(),
    .finished = is_true(status, "Complete") || is_true(status, "Failed")};
  out.unavailable = out.replicas;
  if (k == kind::replica_set || k == kind::job)
    out.updates = false;
  else
    read_strategy(k, spec, out);
  return out;
}

result<void> read_facts(const api::object& o, seen& to) {
  if (to.kind == kind::pod) {
    OR_RETURN(to.facts, read_pod(o));
  } else if (to.kind == kind::node) {
    OR_RETURN(to.facts, read_node(o));
  } else if (to.kind == kind::service) {
    OR_RETURN(to.facts, read_service(o));
  } else if (to.kind == kind::endpoint_slice) {
    OR_RETURN(auto slice, views::endpoint_slice::from(o));
    to.facts = std::move(slice.endpoints);
  } else if (to.kind != kind::revision) {
    OR_RETURN(to.facts, read_workload(to.kind, o));
  }
  return {};
}

} // namespace

std::span<const kind_row, kind_count> kind_rows() { return rows; }

const kind_row& row_of(kind k) { return rows[static_cast<std::size_t>(k)]; }

std::string root_of(std::string_view version) {
  return std::string{version == "v1" ? "/api/" : "/apis/"}.append(version);
}

std::string path_of(kind k, std::string_view ns) {
  auto out = root_of(row_of(k).version);
  if (!ns.empty() && k != kind::node)
    out.append("/namespaces/").append(ns);
  return out.append("/").append(row_of(k).plural);
}

bool pod_facts::runs() const {
  return !ended() && std::ranges::any_of(containers, &container_facts::running);
}

bool pod_facts::simulated() const {
  return std::ranges::any_of(containers,
                             [](const auto& c) { return c.id.starts_with(simulated_runtime); });
}

bool node_facts::has_taint(std::string_view key) const {
  return std::ranges::find(taints, key, &views::taint::key) != taints.end();
}

std::string_view seen::label(std::string_view key) const {
  auto found = meta.labels.find(key);
  return found == meta.labels.end() ? std::string_view{} : found->second;
}

std::string_view seen::owner(objects::kind of) const {
  const auto* above = meta.controller();
  const auto& row = row_of(of);
  if (above == nullptr || above->kind != row.name || above->api_version != row.version)
    return {};
  return above->uid;
}

std::string seen::title() const { return std::string{row_of(kind).singular()} + '/' + meta.name; }

std::string seen::address() const {
  return meta.ns.empty() ? title()
                         : std::string{row_of(kind).singular()} + '/' + meta.ns + '/' + meta.name;
}

result<seen> read_seen(kind k, std::string_view json) {
  OR_RETURN(auto root, reader::of(json));
  if (root["metadata"]["name"].view().empty())
    return failure{reason::bad_request, "reading an object of the API: it has no name"};
  std::uint64_t version = 0;
  auto digits = root["metadata"]["resourceVersion"].view();
  std::from_chars(digits.data(), digits.data() + digits.size(), version);
  auto text = root.raw();
  if (!root["kind"]) // as in lists
    text.insert(1, R"("kind":")" + std::string{row_of(k).name} + "\",");
  OR_RETURN(auto o, api::parse_object(share(std::move(text)), revision{version}));
  o.meta.annotations.clear();
  seen out{.kind = k};
  CHECK_RETURN(read_facts(o, out));
  out.meta = std::move(o.meta);
  return out;
}

const seen* store::find(kind k, const std::string& ns, const std::string& name) const {
  auto found = of(k).find({ns, name});
  return found == of(k).end() ? nullptr : found->second.get();
}

std::vector<const seen*> store::in(kind k, const std::string& ns) const {
  std::vector<const seen*> out;
  for (auto at = of(k).lower_bound({ns, ""}); at != of(k).end() && at->first.first == ns; ++at)
    out.push_back(at->second.get());
  return out;
}

std::string counted(std::int64_t n, std::string_view noun) {
  return std::to_string(n).append(" ").append(noun).append(n == 1 ? "" : "s");
}

} // namespace troupe::chaos::objects
