#include "tests/simulation/growth/story.hpp"

#include "config/api/peek.hpp"
#include "tests/simulation/growth/node_parts.hpp"
#include "tests/simulation/outside.hpp"
#include "tests/simulation/whole/master.hpp"

#include <nlohmann/json.hpp>

namespace troupe::sim::growth {
namespace {

using nlohmann::json;

constexpr duration phase_length = 60s; // a multiple of the actors' periods
constexpr duration between_changes = 5s;
constexpr std::size_t changes_in_phase = 10;
constexpr std::size_t daemon_changes = 3; // the smallest cluster has no more nodes
constexpr duration calm_down = 70s;       // after the setup: a new node reads and lists more
constexpr duration done_within = 5min;

api::request request_of(api::verb verb, const std::string& resource, const std::string& name = {},
                        const std::string& body = {}) {
  api::request out;
  out.verb = verb;
  out.group = resource == "deployments" || resource == "daemonsets" ? "apps"
              : resource == "poddisruptionbudgets"                  ? "policy"
                                                                    : "";
  out.version = "v1";
  out.resource = resource;
  out.ns = resource == "nodes" ? "" : "default";
  out.name = name;
  out.body = body;
  out.from = {.name = "admin", .groups = {"system:masters"}, .uid = {}};
  return out;
}

/// `text` with `word` in place of each $.
std::string filled(std::string_view text, const std::string& word) {
  std::string out;
  for (auto c : text)
    out += c == '$' ? word : std::string{c};
  return out;
}

api::request creation_of(const std::string& resource, const std::string& kind,
                         const std::string& name, const std::string& rest) {
  auto out = request_of(api::verb::create, resource);
  out.body = R"({"apiVersion":")" + (out.group.empty() ? "" : out.group + "/") + R"(v1","kind":")"
             + kind + R"(","metadata":{"name":")" + name + R"("},)" + rest + "}";
  return out;
}

/// With service links, a new container would get variables for all Services, as the API demands.
constexpr std::string_view pods_named = R"(
  "selector": {"matchLabels": {"app": "$"}},
  "template": {"metadata": {"labels": {"app": "$"}}, "spec": {
    "enableServiceLinks": false, "terminationGracePeriodSeconds": 2,
    "volumes": [{"name": "settings", "configMap": {"name": "settings"}}],
    "containers": [{"name": "main", "image": "example.com/main:1",
      "volumeMounts": [{"name": "settings", "mountPath": "/settings"}],
      "resources": {"requests": {"cpu": "1m", "memory": "1Mi"}}}]}})";

/// A rollout replaces one pod in about five seconds.
api::request deployment_of(const std::string& name, std::size_t replicas) {
  return creation_of("deployments", "Deployment", name,
                     filled(R"("spec": {"replicas": $, "minReadySeconds": 5,
                       "strategy": {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}},)",
                            std::to_string(replicas))
                       + filled(pods_named, name) + "}");
}

api::request service_of(const std::string& name, const std::string& app) {
  return creation_of("services", "Service", name,
                     filled(R"("spec": {"selector": {"app": "$"}, "ports": [{"port": 80}]})", app));
}

result<std::string> body_of(result<client::called> r, const api::request& asked) {
  OR_RETURN(auto called, std::move(r));
  std::string body{*api::whole_body(called.answer)};
  if (called.answer.code >= 300)
    return failure{.reason = reason::internal,
                   .message = "a request for " + asked.resource + " failed: " + body};
  return body;
}

options one_sound_master() {
  return {.seed = 1,
          .masters = 1,
          .segment_bytes = 1U << 20,
          .flush_entries = 10'000,
          .keep_entries = 5'000,
          .batch_bytes = 1U << 20,
          .chunk_bytes = 1U << 20,
          .compact_after = 1h};
}

master_rewiring counted_master(ledger& book, const shape& of) {
  master_rewiring out{.tree = [&book](const kernel::process_ptr& process, const program::master_wires& wires,
                          const master_rewiring::tree_maker& make) {
    book.watch(process);
    return make(wires);
  }};
  if (!of.legacy_endpoints)
    out.controllers.emplace_back("-endpoints");
  return out;
}

class story_run {
public:
  explicit story_run(const shape& of)
      : of_(of)
      , c_(one_sound_master(), seen_, whole_program({}, counted_master(book_, of)))
      , nodes_(c_, of.nodes, counted_node(book_), whole_node(c_.world, book_, of.plant)) {
    // Watches get bookmarks at a fixed rate while anything is written. With a write each second,
    // as in a real cluster, they belong to the idle minute and not to the changes.
    c_.scopes->beat_least_ms = c_.scopes->beat_most_ms = 1000;
  }

  result<std::vector<phase>> run() {
    CHECK_RETURN(set_up());
    measure("idle", true, {});
    CHECK_RETURN(change_pods());
    change_the_rest();
    CHECK_RETURN(roll_out());
    for (const auto* all : {&seen_.violations, &seen_.deaths})
      if (!all->empty())
        return failure{.reason = reason::internal, .message = all->front()};
    return std::move(phases_);
  }

private:
  client::api_actor door() const {
    return static_cast<whole_life&>(*c_.members.front().now).wires.workers().front();
  }

  result<std::string> call(const api::request& what) {
    return body_of(c_.world.ask<client::called>(door(), client::call{what}), what);
  }

  /// 0 when the object or the field is not there.
  std::size_t status_of(const std::string& resource, const std::string& name, const char* field) {
    auto body = call(request_of(api::verb::get, resource, name));
    return body ? std::stoul("0" + api::peek_text(*body, {"status", field})) : 0;
  }

  result<void> until(const std::string& what, const std::function<bool()>& holds) {
    for (auto end = c_.world.now() + done_within; !holds(); c_.world.advance(1s))
      if (c_.world.now() > end)
        return failure{.reason = reason::timeout, .message = "waited in vain for " + what};
    return {};
  }

  result<void> until_available(std::size_t pods) {
    return until("all pods to be available", [&] {
      return status_of("deployments", "web", "availableReplicas") == pods
             && status_of("deployments", "side", "availableReplicas") == 2
             && status_of("daemonsets", "agent", "numberAvailable") == of_.nodes;
    });
  }

  result<void> set_up() {
    CHECK_RETURN(until("the master", [this] {
      return static_cast<bool>(call(request_of(api::verb::get, "serviceaccounts", "default")));
    }));
    std::vector all{
      creation_of("configmaps", "ConfigMap", "settings", R"("data": {"colour": "green"})"),
      creation_of("resourcequotas", "ResourceQuota", "all", R"("spec": {"hard":
        {"pods": "1M", "requests.cpu": "1M", "services": "1M"}})"),
      creation_of("poddisruptionbudgets", "PodDisruptionBudget", "web", R"("spec":
        {"maxUnavailable": 1, "selector": {"matchLabels": {"app": "web"}}})"),
      creation_of("daemonsets", "DaemonSet", "agent",
                  R"("spec": {)" + filled(pods_named, "agent") + "}"),
      deployment_of("web", of_.pods),
      deployment_of("side", 2),
      service_of("web", of_.served ? "web" : "side")};
    for (std::size_t i = 1; i < of_.services; ++i)
      all.push_back(service_of("other-" + std::to_string(i), "other-" + std::to_string(i)));
    for (const auto& one : all) {
      CHECK_RETURN(call(one));
      if (one.resource == "resourcequotas") // it admits nothing before it is counted
        c_.world.advance(10s);
    }
    CHECK_RETURN(until_available(of_.pods));
    // For the first pod that leaves, a master indexes the Services' selectors and that one's slices.
    OR_RETURN(const auto first, removals("web", 1));
    CHECK_RETURN(call(first.front()));
    c_.world.advance(calm_down);
    return until_available(of_.pods);
  }

  void measure(std::string name, bool per_node, const std::vector<api::request>& changes) {
    duration at{};
    for (const auto& what : changes)
      c_.world.after(std::exchange(at, at + between_changes), [this, what] {
        ask(c_.world, door(), client::call{what}, client::call_deadline,
            [this, what](result<client::called> r) {
              if (auto body = body_of(std::move(r), what); !body)
                seen_.violation(body.error().message);
            });
      });
    phases_.push_back(
      {std::move(name), changes.size(), per_node, book_.measure(c_.world, phase_length)});
  }

  result<std::vector<api::request>> removals(const std::string& app, std::size_t how_many) {
    auto list = request_of(api::verb::list, "pods");
    list.options.label_selector = "app=" + app;
    list.options.limit = how_many;
    OR_RETURN(auto body, call(list));
    const auto found = json::parse(body);
    std::vector<api::request> all;
    for (const auto& pod : found.at("items"))
      all.push_back(
        request_of(api::verb::remove, "pods", pod.at("metadata").at("name").get<std::string>()));
    invariant(all.size() == how_many, "the story has pods to delete");
    return all;
  }

  /// Each deleted pod is replaced.
  result<void> delete_pods(std::string phase_name, const std::string& app, std::size_t how_many) {
    OR_RETURN(const auto all, removals(app, how_many));
    measure(std::move(phase_name), false, all);
    return until_available(of_.pods + changes_in_phase);
  }

  result<void> change_pods() {
    std::vector<api::request> all;
    for (std::size_t i = 1; i <= changes_in_phase; ++i)
      all.push_back(
        request_of(api::verb::patch, "deployments", "web",
                   filled(R"({"spec": {"replicas": $}})", std::to_string(of_.pods + i))));
    measure("creation", false, all);
    CHECK_RETURN(until_available(of_.pods + changes_in_phase));
    CHECK_RETURN(delete_pods("deletion", "web", changes_in_phase));
    return delete_pods("daemon", "agent", daemon_changes);
  }

  void change_the_rest() {
    std::vector<api::request> services;
    std::vector<api::request> labels;
    for (std::size_t i = 0; i < changes_in_phase; ++i) {
      services.push_back(service_of("new-" + std::to_string(i), "side"));
      labels.push_back(
        request_of(api::verb::patch, "nodes", nodes_.name(0),
                   filled(R"({"metadata": {"labels": {"round": "$"}}})", std::to_string(i))));
    }
    measure("service", true, services);
    measure("node", true, labels);
  }

  /// A minute of it, after the first pod went: then the old ReplicaSet has ranked its pods, which it
  /// does once for an eighth of them. Each new pod is one change.
  result<void> roll_out() {
    CHECK_RETURN(
      call(request_of(api::verb::patch, "deployments", "web",
                      R"({"spec": {"template": {"metadata": {"labels": {"round": "2"}}}}})")));
    c_.world.advance(2 * between_changes);
    auto before = status_of("deployments", "web", "updatedReplicas");
    measure("rollout", false, {});
    auto steps = phases_.back().changes =
      status_of("deployments", "web", "updatedReplicas") - before;
    if (steps < 5 || steps > 15)
      return failure{.reason = reason::internal,
                     .message = "the rollout made " + std::to_string(steps)
                                + " pods in a minute; expected about 10"};
    return {};
  }

  shape of_;
  report seen_;
  ledger book_;
  cluster c_;
  nodes nodes_;
  std::vector<phase> phases_;
};

} // namespace

result<std::vector<phase>> run_story(const shape& of) { return story_run{of}.run(); }

} // namespace troupe::sim::growth
