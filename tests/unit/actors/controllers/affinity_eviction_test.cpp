#include "actors/controllers/affinity_eviction/plan.hpp"
#include "tests/support/world.hpp"

#include <doctest/doctest.h>

namespace troupe::affinity_eviction {
namespace {

namespace of = control::of;
using nlohmann::json;
using tests::world;

constexpr const char* lasting = "requiredDuringSchedulingRequiredDuringExecution";

void put_pod(world& w, const std::string& name, const std::string& node, const json& affinity) {
  w.put(of::pods, {{"metadata", {{"name", name}, {"namespace", "a"}, {"labels", {{"app", name}}}}},
                   {"spec", {{"nodeName", node}, {"affinity", affinity}}},
                   {"status", {{"phase", "Running"}}}});
}

/// Nodes n1 and n2 in zones of their own, and what becomes of pod `web` on n1.
struct setting {
  setting() {
    for (const std::string name : {"n1", "n2"})
      w.put(of::nodes,
            {{"metadata", {{"name", name}, {"labels", {{"zone", name}, {"disk", "ssd"}}}}}});
  }
  control::actions look(duration broken_for = patience) {
    auto rules = lasting_rules(w.get(of::pods, "a", "web"));
    if (!rules)
      return {};
    return plan({.now = w.now,
                 .rules = *rules,
                 .node = w.get(of::nodes, "", "n1").meta,
                 .broken_for = broken_for,
                 .neighbours =
                   [&](const views::pod_term& term) {
                     const auto& topology = term.topology;
                     std::vector<neighbour> out;
                     for (const auto& p : w.list(of::pods)) {
                       auto node = w.tree(of::pods, "a", p.meta.name)["spec"]["nodeName"];
                       out.push_back({p.meta.uid, p.meta.ns, p.meta.labels,
                                      w.get(of::nodes, "", node).meta.labels[topology]});
                     }
                     return out;
                   },
                 .namespace_labels = [](const std::string&) { return nullptr; }});
  }
  world w;
};

json node_rule(const char* when) {
  json term{{"matchExpressions",
             {{{"key", "disk"}, {"operator", "In"}, {"values", json::array({"ssd"})}}}}};
  return {{"nodeAffinity", {{when, {{"nodeSelectorTerms", json::array({term})}}}}}};
}
json pod_rule(const char* kind, const std::string& app) {
  json term{{"topologyKey", "zone"}, {"labelSelector", {{"matchLabels", {{"app", app}}}}}};
  return {{kind, {{lasting, json::array({term})}}}};
}

TEST_CASE("affinity eviction: a pod leaves a node that lost the label it requires") {
  setting s;
  put_pod(s.w, "web", "n1", node_rule(lasting));
  CHECK(s.look().empty());
  s.w.change(of::nodes, "", "n1", [](json& t) { t["metadata"]["labels"]["disk"] = "hdd"; });
  CHECK(s.look(1s) == control::actions{control::again{patience - 1s}});
  CHECK(tests::settle(s.w,
                      [&] { return s.w.has(of::pods, "a", "web") ? s.look() : control::actions{}; })
        <= 2);
  CHECK((!s.w.has(of::pods, "a", "web") || s.w.get(of::pods, "a", "web").meta.deleted));
}

TEST_CASE("affinity eviction: IgnoredDuringExecution never moves a running pod") {
  setting s;
  put_pod(s.w, "web", "n1", node_rule("requiredDuringSchedulingIgnoredDuringExecution"));
  s.w.change(of::nodes, "", "n1", [](json& t) { t["metadata"]["labels"].erase("disk"); });
  CHECK(s.look().empty());
}

TEST_CASE("affinity eviction: who a pod must be near, or must not, is looked at while it runs") {
  setting s;
  put_pod(s.w, "web", "n1", pod_rule("podAffinity", "db"));
  CHECK(s.look().size() == 3); // there is none
  put_pod(s.w, "db", "n2", json::object());
  CHECK(s.look().size() == 3); // in another zone
  put_pod(s.w, "db", "n1", json::object());
  CHECK(s.look().empty());
  s.w.erase(of::pods, "a", "web");
  put_pod(s.w, "web", "n1", pod_rule("podAntiAffinity", "db"));
  CHECK(s.look().size() == 3);
  s.w.erase(of::pods, "a", "db");
  CHECK(s.look().empty()); // it does not flee itself
}

} // namespace
} // namespace troupe::affinity_eviction
