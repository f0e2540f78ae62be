// What controllers make of the objects in their cache and of the settings, before their cores
// decide.
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/cache.hpp"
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
