// The Node authorizer and the roles on a store with indexes.
#include "config/base/random.hpp"
#include "tests/support/indexed_store.hpp"
#include "world.hpp"

#include <doctest/doctest.h>

#include <map>

namespace troupe::authz::tests {
namespace {

using api::verb;

std::string pod_using(const std::string& node, const std::string& name) {
  auto volumes = json::array({{{"name", "a"}, {"secret", {{"secretName", name}}}},
                              {{"name", "b"}, {"configMap", {{"name", name}}}},
                              {{"name", "c"}, {"persistentVolumeClaim", {{"claimName", name}}}},
                              {{"name", "d"}, {"ephemeral", json::object()}}});
  return json{{"metadata", json::object()}, {"spec", {{"nodeName", node}, {"volumes", volumes}}}}
    .dump();
}

std::string volume_for(const std::string& ns, const std::string& claim, const std::string& secret) {
  return json{{"spec",
               {{"claimRef", {{"namespace", ns}, {"name", claim}}},
                {"csi", {{"nodeStageSecretRef", {{"namespace", "driver"}, {"name", secret}}}}}}}}
    .dump();
}

/// Whether it may get the object; it must be the same for a list and a watch of that name.
bool may_read(const store::view& view, const std::string& node, const char* plural,
              const std::string& ns, const std::string& name) {
  auto who = user("system:node:" + node, {"system:nodes"});
  auto out = authorize(asks(who, verb::get, plural, ns, name), view, policy{}).has_value();
  for (auto many : {verb::list, verb::watch}) {
    auto r = asks(who, many, plural, ns);
    r.options.field_selector = "metadata.name=" + name;
    CHECK(authorize(r, view, policy{}).has_value() == out);
    r.options.field_selector = "metadata.name!=" + name;
    CHECK_FALSE(authorize(r, view, policy{}));
    r = asks(who, many, plural);
    r.options.field_selector = "metadata.name=" + name; // of all namespaces
    CHECK_FALSE(authorize(r, view, policy{}));
  }
  return out;
}

TEST_CASE("node authorizer: it may get, list and watch exactly what its pods use, in any view") {
  struct moment {
    std::map<std::string, std::pair<std::string, std::string>> pods; // node and name, by NS/POD
    store::view_ptr view;
  };
  random_source random{11};
  auto any = [&](const char* start, std::uint64_t of) {
    return start + std::to_string(random.below(of));
  };
  support::indexed_store s;
  for (int i = 0; i < 40; ++i) { // the claim oN of ns0 has a driver with the Secret oN
    auto name = "o" + std::to_string(i);
    s.put("/registry/core/persistentvolumes/" + name, volume_for("ns0", name, name));
  }
  std::vector<moment> past(1);
  int allowed = 0;
  for (int round = 0; round < 600; ++round) {
    auto now = past.back();
    auto key = any("ns", 2) + any("/p", 50);
    if (random.chance(1, 4)) {
      now.pods.erase(key);
      s.erase("/registry/core/pods/" + key);
    } else {
      const auto& [node, name] = now.pods[key] = {any("n", 8), any("o", 8)};
      s.put("/registry/core/pods/" + key, pod_using(node, name));
    }
    now.view = s.view();
    past.push_back(now);
    const auto& at = random.chance(1, 2) ? past.back() : past[1 + random.below(past.size() - 1)];
    const std::pair wish{any("n", 8), any("o", 8)};
    auto used_in = [&](const std::string& ns) {
      return std::ranges::any_of(
        at.pods, [&](const auto& p) { return p.first.starts_with(ns) && p.second == wish; });
    };
    CAPTURE(round);
    for (const auto& view : {at.view, support::scanned(at.view)}) {
      REQUIRE(may_read(*view, wish.first, "secrets", "ns1", wish.second) == used_in("ns1"));
      REQUIRE(may_read(*view, wish.first, "configmaps", "ns0", wish.second) == used_in("ns0"));
      REQUIRE(may_read(*view, wish.first, "secrets", "driver", wish.second) == used_in("ns0"));
    }
    allowed += used_in("ns0") ? 1 : 0;
  }
  CHECK(allowed > 100);
}

TEST_CASE("node authorizer: yes and no cost the same among few pods and many") {
  auto cost_of = [](int n) {
    support::indexed_store s;
    auto add = [&](int i) {
      auto name = std::to_string(10'000 + i);
      s.put("/registry/core/pods/ns/" + name, pod_using("n" + std::to_string(i / 10), name));
      s.put("/registry/core/persistentvolumes/" + name, volume_for("ns", name + "-d", name));
    };
    auto ask = [&] {
      auto view = s.view();
      CHECK(may_read(*view, "n7", "secrets", "ns", "10075"));
      CHECK(may_read(*view, "n7", "secrets", "driver", "10075")); // of an ephemeral volume
      CHECK_FALSE(may_read(*view, "n7", "secrets", "driver", "10085"));
      CHECK_FALSE(may_read(*view, "n7", "configmaps", "ns", "10085"));
    };
    for (int i = 0; i < n; ++i)
      add(i);
    ask();
    add(n);
    return support::effort_of(ask);
  };
  CHECK(cost_of(2000) <= cost_of(100) * 3 / 2);
}

TEST_CASE("policy: a sync reads nothing when no role has changed, and misses no change") {
  world w;
  support::indexed_store s;
  w.role("", "reader", json::array({grants({"get"}, {""}, {"pods"})}));
  for (int i = 0; i < 100; ++i)
    w.bind("ns" + std::to_string(i), "b", "ClusterRole/reader", {"user:jane"});
  policy roles;
  auto may = [&](const char* ns) {
    s.follow(w.store);
    roles.sync(*s.view());
    return roles.decide(authz::asks(user("jane"), "get", "", "pods", ns, "")).allowed;
  };
  CHECK(may("ns1"));
  w.put("core/pods/ns1/p", json::object());
  CHECK(support::effort_of([&] { CHECK(may("ns1")); }) <= 2);
  w.erase("rbac.authorization.k8s.io/rolebindings/ns1/b");
  CHECK_FALSE(may("ns1"));
  w.bind("ns2", "b", "ClusterRole/reader", {"user:joe"});
  CHECK_FALSE(may("ns2"));
  w.erase("rbac.authorization.k8s.io/rolebindings/ns3/b");
  w.bind("new", "b", "ClusterRole/reader", {"user:jane"});
  CHECK(may("new"));
  CHECK_FALSE(may("ns3"));
}

} // namespace
} // namespace troupe::authz::tests
