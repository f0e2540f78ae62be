// Requests that use an index: each is answered as by a scan, at a cost that does not grow.
#include "actors/api/pipeline/parsed.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/indexed_store.hpp"

#include <doctest/doctest.h>

namespace troupe::pipeline {
namespace {

using namespace support;
using api::verb;

/// Objects are put as they are, for speed.
struct indexed_world {
  api_world w;
  indexed_store s;
  indexed_world() { s.follow(w.store); }

  void put(const std::string& kind, const json& object) {
    const auto& meta = object.at("metadata");
    auto ns = meta.contains("namespace") ? meta.value("namespace", "") + "/" : "";
    s.put("/registry/" + kind + "/" + ns + meta.value("name", ""), api::encode(object));
  }
  void pod(const std::string& ns, const std::string& name, const std::string& node,
           const json& labels) {
    auto tree = pod_named(name, labels);
    tree["metadata"]["namespace"] = ns;
    tree["status"] = {{"phase", "Running"},
                      {"conditions", json::array({{{"type", "Ready"}, {"status", "True"}}})}};
    if (!node.empty())
      tree["spec"]["nodeName"] = node;
    put("core/pods", tree);
  }
  answer finish(const api::request& r, const store::view_ptr& view) {
    auto step = w.step_of(r, view);
    auto* done = std::get_if<finished>(&step);
    return done != nullptr ? api_world::read(done->response) : answer{.code = 201};
  }
  /// The text of each page.
  std::vector<std::string> pages(api::request r, const store::view_ptr& view) {
    std::vector<std::string> out;
    do {
      auto page = finish(r, view);
      REQUIRE(page.code == 200);
      out.push_back(page.text);
      r.options.next = page.body["metadata"].value("continue", "");
    } while (!r.options.next.empty());
    return out;
  }
  std::vector<api::object_ptr> initial(api::request r, const store::view_ptr& view) {
    r.verb = verb::watch;
    r.options.limit = 0;
    auto plan = std::get<watch_plan>(w.step_of(r, view));
    std::vector<api::object_ptr> out;
    std::string from;
    while (initial_events(*view, plan, objects, from, 7, [&](auto e) { out.push_back(e.of); })) {
    }
    return out;
  }
  parsed_objects objects;
};

api::request pods_with(const std::string& ns, const std::string& labels,
                       const std::string& fields) {
  auto r = api_world::request(verb::list, "", "v1", "pods", ns);
  r.options.label_selector = labels;
  r.options.field_selector = fields;
  return r;
}

TEST_CASE("indexes: lists, their pages and initial events are those of a scan") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    random_source random{seed};
    indexed_world m;
    auto any = [&](const char* start, std::uint64_t of) {
      return start + std::to_string(random.below(of));
    };
    auto one_of = [&](const std::vector<std::string>& all) {
      return all[random.below(all.size())];
    };
    std::vector<store::view_ptr> views;
    std::size_t found = 0;
    for (int round = 0; round < 120; ++round) {
      for (auto n = round == 0 ? 200 : random.below(8); n > 0; --n) {
        json labels{{"app", any("a", 6)}};
        if (random.chance(1, 2))
          labels["tier"] = one_of({"", "web", "db"});
        random.chance(1, 5)
          ? m.s.erase("/registry/core/pods/" + any("ns", 2) + any("/p", 100))
          : m.pod(any("ns", 2), any("p", 100), one_of({"", any("n", 5), any("n", 5)}), labels);
      }
      views.push_back(m.s.view());
      auto view = random.chance(2, 3) ? views.back() : views[random.below(views.size())];
      auto r = pods_with(
        one_of({"", "ns0", "ns1"}),
        one_of({"", any("app=a", 7), "app in (a1,a2),tier", "tier=", "app!=a1",
                "tier=web," + any("app=a", 6), "!tier," + any("app=a", 6)}),
        one_of({"", "", any("spec.nodeName=n", 6), "spec.nodeName=", "spec.nodeName!=n1",
                any("metadata.name=p", 100), "metadata.namespace=ns1", "status.phase=Running"}));
      r.options.limit = random.chance(1, 2) ? 0 : 5;
      CAPTURE(seed);
      CAPTURE(round);
      REQUIRE(m.pages(r, view) == m.pages(r, scanned(view)));
      auto first = m.initial(r, view);
      REQUIRE(first == m.initial(r, scanned(view))); // the very same objects
      found += first.size();
    }
    CHECK(found > 500);
  }
}

/// `ask` runs once to build its index, and is measured after a change.
template <class Fill, class Ask> void check_flat(const Fill& fill, const Ask& ask) {
  auto cost_of = [&](int n) {
    indexed_world m;
    for (int i = 0; i < n; ++i)
      fill(m, i);
    ask(m, m.s.view());
    fill(m, n);
    return effort_of([&] { ask(m, m.s.view()); });
  };
  CHECK(cost_of(1000) <= cost_of(100) * 3 / 2);
}

TEST_CASE("indexes: the pods of a node or a label cost the same among few and many") {
  for (const auto& r : {pods_with("", "", "spec.nodeName=n3"), pods_with("default", "app=n3", ""),
                        pods_with("", "all=pods,app in (n3)", "status.phase=Running")})
    check_flat(
      [](indexed_world& m, int i) {
        auto node = "n" + std::to_string(i / 10);
        m.pod("default", "p" + std::to_string(i), node, {{"all", "pods"}, {"app", node}});
        for (int more = 0; i == 0 && more < 100; ++more) // or one index would be enough
          m.pod("default", "q" + std::to_string(more), "", {{"all", "pods"}});
      },
      [&](indexed_world& m, const store::view_ptr& view) {
        CHECK(m.finish(r, view).body["items"].size() == 10);
        CHECK(m.initial(r, view).size() == 10);
      });
}

TEST_CASE("indexes: an eviction finds its budget among many, by a label or without one") {
  auto budget = [](indexed_world& m, const std::string& name, const json& selector) {
    m.put("policy/poddisruptionbudgets", {{"metadata", {{"name", name}, {"namespace", "default"}}},
                                          {"spec", {{"selector", selector}}}});
  };
  auto evict = [](indexed_world& m, const store::view_ptr& view, const std::string& name) {
    auto r = api_world::request(verb::create, "", "v1", "pods", "default", name);
    r.subresource = "eviction";
    r.body = json{{"metadata", {{"name", name}}}}.dump();
    return m.finish(r, view).code;
  };
  check_flat(
    [&](indexed_world& m, int i) {
      auto name = "b" + std::to_string(i);
      budget(m, name, {{"matchLabels", {{"app", name}}}});
      if (i > 0)
        return;
      budget(m, "any", json::parse(R"({"matchExpressions":[{"key":"x","operator":"Exists"}]})"));
      m.pod("default", "by-label", "n", {{"app", "b7"}});
      m.pod("default", "by-key", "n", {{"x", "y"}});
      m.pod("default", "free", "n", {{"app", "none"}});
    },
    [&](indexed_world& m, const store::view_ptr& view) {
      CHECK(evict(m, view, "by-label") == 429);
      CHECK(evict(m, view, "by-key") == 429);
      CHECK(evict(m, view, "free") == 201);
    });
}

TEST_CASE("indexes: an external address is checked against many nodes and Services") {
  auto address = [](int net, int i) {
    return "172." + std::to_string(net) + "." + std::to_string(i / 200) + "."
           + std::to_string(i % 200 + 1);
  };
  auto claim = [](indexed_world& m, const store::view_ptr& view, const std::string& wanted) {
    auto r = api_world::request(verb::create, "", "v1", "services", "default");
    r.from = {.name = "tenant", .groups = {}, .uid = {}};
    r.body = json{{"metadata", {{"name", "mine"}}},
                  {"spec", {{"ports", json::array({{{"port", 80}}})}, {"externalIPs", {wanted}}}}}
               .dump();
    return m.finish(r, view).code;
  };
  check_flat(
    [&](indexed_world& m, int i) {
      auto name = "x" + std::to_string(i);
      m.put("core/nodes",
            {{"metadata", {{"name", name}}},
             {"status", {{"addresses", json::array({{{"address", address(16, i)}}})}}}});
      m.put("core/services", {{"metadata", {{"name", name}, {"namespace", "other"}}},
                              {"spec", {{"externalIPs", {address(17, i)}}}}});
    },
    [&](indexed_world& m, const store::view_ptr& view) {
      CHECK(claim(m, view, address(16, 70)) == 403);
      CHECK(claim(m, view, address(17, 70)) == 403);
      CHECK(claim(m, view, address(18, 70)) == 201);
    });
}

TEST_CASE("indexes: the default priority class is found among many") {
  check_flat(
    [](indexed_world& m, int i) {
      m.put("scheduling.k8s.io/priorityclasses", {{"metadata", {{"name", "c" + std::to_string(i)}}},
                                                  {"value", i},
                                                  {"globalDefault", i == 77}});
    },
    [](indexed_world& m, const store::view_ptr& view) {
      auto r = api_world::request(verb::create, "", "v1", "pods", "default");
      r.body = pod_named("p").dump();
      auto stored = std::get<write>(m.w.step_of(r, view)).what.then.at(0).value;
      CHECK(json::parse(stored)["spec"]["priority"] == 77);
    });
}

TEST_CASE("parsed objects: one for each record, with its bytes, for as long as it is held") {
  auto record = store::make_record({.key = "/registry/core/pods/default/p",
                                    .value = api::encode(pod_named("p")),
                                    .modified = revision{5}});
  const parsed_objects one_worker;
  const parsed_objects another{one_worker}; // NOLINT(performance-unnecessary-copy-initialization)
  auto made = see({.at = revision{5}, .now = record, .before = {}}, one_worker)->now;
  CHECK(made->body->data() == record->value.data());
  CHECK(effort_of([&] {
          CHECK(see({.at = revision{6}, .now = {}, .before = record}, another)->before == made);
        })
        == 0);
  made = nullptr;
  CHECK(record.use_count() == 1);
}

} // namespace
} // namespace troupe::pipeline
