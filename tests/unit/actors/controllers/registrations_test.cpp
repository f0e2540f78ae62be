// What controllers make of the objects in their cache and of the settings, before their cores
// decide.
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/cache.hpp"
#include "config/base/effort.hpp"
#include "config/settings/master.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::control {
namespace {

using nlohmann::json;
constexpr auto start = instant{} + 1h;

/// A controller before a cache that the test fills.
class seat {
public:
  using maker = registration (*)(const dependencies&);
  explicit seat(maker make, const settings::master& with = {})
      : runs_(make({.settings = std::make_shared<const settings::master>(with)}))
      , known_(runs_.reads) {
    for (const auto& r : runs_.reads)
      known_.whole(r, {}, ignore);
  }

  /// Answers the keys that it concerns.
  keys put(const resource& of, const json& tree) {
    auto o = std::make_shared<const api::object>(
      api::parse_object(share(api::encode(tree)), revision{++version_}).value());
    keys out;
    known_.put(of, o, [&](const resource& r, const auto& now, const auto& before) {
      runs_.concerns(known_, r, now, before, out);
    });
    return out;
  }
  keys gone(const resource& of, const std::string& name) {
    keys out;
    known_.gone(of, "", name, [&](const resource& r, const auto& now, const auto& before) {
      runs_.concerns(known_, r, now, before, out);
    });
    return out;
  }
  keys tick(instant now) {
    keys out;
    runs_.tick(known_, now, out);
    return out;
  }
  actions plan(const std::string& key, instant now) {
    return runs_.plan(known_, key, {.now = now, .steady = now, .seed = 1, .trouble = {}});
  }

private:
  static void ignore(const resource&, const api::object_ptr&, const api::object_ptr&) {}

  registration runs_;
  cache known_;
  std::uint64_t version_ = 0;
};

json node(const std::string& name, const std::string& ready, const std::string& zone = "") {
  return {{"apiVersion", "v1"},
          {"kind", "Node"},
          {"metadata",
           {{"name", name}, {"uid", name}, {"labels", {{"topology.kubernetes.io/zone", zone}}}}},
          {"spec", json::object()},
          {"status", {{"conditions", {{{"type", "Ready"}, {"status", ready}}}}}}};
}

TEST_CASE("pod gc: whoever is off is not ready, and tainted as out of service") {
  auto removed = [](const std::string& ready, const std::string& taint) {
    seat s{pod_gc_controller};
    auto off = node("n", ready);
    off["spec"]["taints"] = json::array({{{"key", taint}, {"effect", "NoExecute"}}});
    s.put(of::nodes, off);
    s.put(of::pods, {{"apiVersion", "v1"},
                     {"kind", "Pod"},
                     {"metadata",
                      {{"name", "p"},
                       {"namespace", "d"},
                       {"uid", "p"},
                       {"deletionTimestamp", "2026-01-01T00:00:00Z"}}},
                     {"spec", {{"nodeName", "n"}}},
                     {"status", {{"phase", "Running"}}}});
    auto orders = s.plan("pods", start);
    return std::any_of(orders.begin(), orders.end(),
                       [](const action& a) { return std::holds_alternative<remove>(a); });
  };
  CHECK(removed("Unknown", "node.kubernetes.io/out-of-service"));
  CHECK_FALSE(removed("True", "node.kubernetes.io/out-of-service"));
  CHECK_FALSE(removed("Unknown", "node.kubernetes.io/unreachable"));
}

TEST_CASE("node health: the pods of a lost zone move at the rate of their zone") {
  seat s{node_health_controller};
  for (const char* name : {"a1", "a2", "b1", "b2", "c1", "c2"}) // two of three zones are lost
    s.put(of::nodes, node(name, *name == 'c' ? "True" : "Unknown", std::string(1, *name)));
  auto evicts = [&](const std::string& name, duration after) {
    s.tick(start + after);
    for (const auto& a : s.plan(name, start + after))
      if (const auto* p = std::get_if<patch>(&a))
        return p->body.find("NoExecute") != std::string::npos;
    return false;
  };
  CHECK(evicts("a1", 0s));
  CHECK(evicts("b1", 0s)); // a zone of its own
  CHECK_FALSE(evicts("a2", 5s));
  CHECK(evicts("a2", 10s));
  CHECK(evicts("b2", 10s));
}

json lease(const std::string& name, int second) {
  return {{"apiVersion", "coordination.k8s.io/v1"},
          {"kind", "Lease"},
          {"metadata", {{"name", name}, {"namespace", "kube-node-lease"}, {"uid", name}}},
          {"spec", {{"renewTime", api::format_micro_time(start + second * 1s)}}}};
}

/// Two nodes that have just renewed their leases.
seat two_nodes() {
  seat s{node_health_controller};
  for (const char* name : {"dead", "living"}) {
    s.put(of::nodes, node(name, "True"));
    s.put(of::leases, lease(name, 0));
  }
  return s;
}

TEST_CASE("node health: a dead node is found after its grace, if its lease is still the same") {
  auto s = two_nodes();
  for (int second = 0; second <= 40; second += 5) {
    s.put(of::leases, lease("living", second));
    CHECK(s.tick(start + second * 1s).empty());
  }
  CHECK(s.tick(start + 45s) == keys{"dead"});
  auto orders = s.plan("dead", start + 45s);
  REQUIRE(orders.size() >= 2);
  const target seen{of::leases, "kube-node-lease", "dead", "dead", revision{2}};
  CHECK(std::get<patch>(*orders.begin()) == patch{.at = seen, .body = "{}"});
  CHECK(std::get<patch>(*std::next(orders.begin())).body.find("Unknown") != std::string::npos);
  s.put(of::leases, lease("dead", 44)); // the cache was behind, and the first patch a conflict
  CHECK(s.plan("dead", start + 46s).empty());
}

TEST_CASE("node health: the time in which the monitor stood still is no node's silence") {
  auto s = two_nodes();
  CHECK(s.tick(start).empty());
  CHECK(s.plan("living", start + 10min).empty());
  CHECK(s.tick(start + 10min).empty());
  s.put(of::leases, lease("living", 600));
  keys due;
  for (int second = 5; second <= 35; second += 5)
    due.merge(s.tick(start + 10min + second * 1s));
  CHECK(due == keys{"dead"});
}

TEST_CASE("node health: a look visits the nodes that changed") {
  auto s = two_nodes();
  s.tick(start);
  auto before = effort::spent.visited;
  s.tick(start + 5s);
  CHECK(effort::spent.visited == before);
  s.gone(of::nodes, "dead");
  keys due;
  for (int second = 10; second <= 60; second += 5)
    due.merge(s.tick(start + second * 1s));
  CHECK(due == keys{"living"});
}

TEST_CASE("node ipam: reports of a node that has a subnet are no work; its going is") {
  seat s{node_ipam_controller};
  auto n = node("n", "True");
  n["spec"]["podCIDR"] = "10.244.0.0/24";
  CHECK(s.put(of::nodes, n).empty());
  CHECK(s.gone(of::nodes, "n") == keys{"nodes"});
}

TEST_CASE("node ipam: nodes get subnets, unless somebody else gives them") {
  settings::master with;
  CHECK(seat{node_ipam_controller, with}.put(of::nodes, node("n", "True")) == keys{"nodes"});
  with.allocate_node_cidrs = false;
  CHECK(seat{node_ipam_controller, with}.put(of::nodes, node("n", "True")).empty());
}

} // namespace
} // namespace troupe::control
