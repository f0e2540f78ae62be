// The controllers that are actors of their own, and the inspection of the API's configuration: one
// object that makes them fail is set aside, and they go on with the others.
#include "actors/api/policy/inspection.hpp"
#include "actors/controllers/custom_kinds/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/quota_waits.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "config/codec/yaml.hpp"
#include "config/schema/schema.hpp"
#include "config/settings/master.hpp"
#include "tests/unit/actors/controllers/world_api.hpp"

#include <doctest/doctest.h>

namespace troupe::control {
namespace {

using nlohmann::json;

api::response response_with(const std::string& body, int code = 200) {
  return {.code = code, .body = share(body)};
}

/// Writes are noted and succeed without an effect; `special` answers first.
struct guarded_stage {
  guarded_stage() {
    auto set = std::make_shared<settings::master>();
    set->event_ttl = 1s;
    with = {.settings = set,
            .api = testing::spawn_api(time.at("api"), state),
            .catalog = schema::built_in()};
    state->answer = [this](const api::request& r) -> std::optional<api::response> {
      if (r.resource == "events" && r.verb == api::verb::create) {
        auto e = json::parse(r.body);
        said[e.value("reason", "") + " " + e["involvedObject"].value("name", "")] =
          e.value("message", "");
        return response_with("{}");
      }
      asked.insert(r.resource + "/" + r.name);
      if (auto own = special(r))
        return own;
      return r.verb == api::verb::list ? std::nullopt : std::optional{response_with("{}")};
    };
  }
  void inform(const std::vector<resource>& all) {
    for (const auto& r : all)
      with.informers.emplace(r, testing::spawn_informer(time.at("of/" + r.plural), state, r));
  }
  void put(const resource& of, const std::string& yaml) {
    state->world.put(of, codec::read_yaml(yaml).value());
    state->publish();
  }
  kernel::place place() {
    auto at = time.at("controller");
    at.fence = kernel::fence{term_id{1}};
    return at;
  }
  void start(registration (*make)(const dependencies&)) {
    auto what = make(with);
    if (what.actor)
      what.actor(place());
    else
      spawn_reconciler(place(), {what, with.informers, with.api, {}});
    time.advance(10s);
  }

  deterministic time;
  testing::world_ptr state = std::make_shared<testing::world_api>();
  dependencies with;
  std::function<std::optional<api::response>(const api::request&)> special = [](const auto&) {
    return std::nullopt;
  };
  std::map<std::string, std::string> said; // messages, by "REASON NAME"
  std::multiset<std::string> asked;        // "PLURAL/NAME"
};

constexpr auto being_deleted = "deletionTimestamp: '2026-01-01T00:00:00Z'";

TEST_CASE("guard: a namespace whose round throws rests, and the others are emptied") {
  guarded_stage s;
  s.inform({of::namespaces});
  for (const std::string name : {"a", "b"})
    s.put(of::namespaces, "{apiVersion: v1, kind: Namespace, spec: {finalizers: [kubernetes]}, "
                          "metadata: {name: "
                            + name + ", " + being_deleted + "}}");
  for (auto& [uid, known] : s.state->published)
    if (known.second->meta.name == "a") {
      auto unreadable = std::make_shared<api::object>(*known.second);
      unreadable->body = share("{");
      known.second = unreadable;
    }
  s.start(namespace_controller);
  CHECK(s.said.contains("SetAside a"));
  CHECK(s.asked.count("namespaces/a") == 0);
  CHECK(s.asked.count("namespaces/b") > 0);
  s.state->world.change(of::namespaces, "", "a", [](json& t) { t["metadata"]["labels"]["b"] = ""; });
  s.state->publish();
  s.time.advance(5s);
  CHECK(s.said.contains("Resumed a"));
}

TEST_CASE("namespaces: many are emptied with one list for each kind, and then lists of what is left") {
  guarded_stage s;
  s.inform({of::namespaces});
  constexpr std::size_t spaces = 50;
  for (std::size_t i = 0; i < spaces; ++i)
    s.put(of::namespaces, "{apiVersion: v1, kind: Namespace, spec: {finalizers: [kubernetes]}, "
                          "metadata: {name: n"
                            + std::to_string(i) + ", " + being_deleted + "}}");
  std::map<std::string, std::string> holder{{"pods", "n1"}, {"configmaps", "n1"}, {"secrets", "n2"}};
  std::vector<std::string> deleted;
  s.special = [&](const api::request& r) -> std::optional<api::response> {
    auto in = holder.find(r.resource);
    if (in == holder.end() || (!r.ns.empty() && r.ns != in->second))
      return std::nullopt;
    json list;
    list["items"][0]["metadata"] = {{"name", "x"}, {"namespace", in->second}};
    if (r.resource == "secrets" && r.ns.empty()) // too many: the page does not show n2
      list = {{"items", json::array()}, {"metadata", {{"continue", "more"}}}};
    if (r.verb == api::verb::remove_collection) {
      deleted.push_back(r.resource);
      holder.erase(in);
    }
    return response_with(list.dump());
  };
  s.start(namespace_controller);
  CHECK(holder.empty());
  CHECK(std::ranges::find(deleted, "pods") < std::ranges::find(deleted, "configmaps"));
  CHECK(s.asked.count("services/") == 1);
  CHECK(s.asked.count("pods/") == 4); // of all, before and after the deletion, and the deletion
  CHECK(s.asked.count("secrets/") == spaces + 3);
}

TEST_CASE("namespaces: none is let go while its kinds are not known") {
  guarded_stage s;
  s.inform({of::namespaces});
  s.put(of::namespaces, "{apiVersion: v1, kind: Namespace, spec: {finalizers: [kubernetes]}, "
                        "metadata: {name: a, "
                          + std::string{being_deleted} + "}}");
  auto broken = true;
  std::string status;
  s.special = [&](const api::request& r) -> std::optional<api::response> {
    if (r.subresource == "status")
      status = r.body;
    if (broken && r.resource == custom_kinds::definitions.plural)
      return response_with(R"({"message":"odd"})", 500);
    return std::nullopt;
  };
  s.start(namespace_controller);
  CHECK(status.find("listing the definitions of custom kinds: odd") != std::string::npos);
  broken = false;
  s.time.advance(5s);
  CHECK(status.find("ContentDeleted") != std::string::npos);
}

TEST_CASE("guard: a quota that cannot be counted rests, and says why") {
  guarded_stage s;
  s.inform({resource_quotas});
  for (const std::string name : {"a", "b"})
    s.put(resource_quotas,
          "{apiVersion: v1, kind: ResourceQuota, metadata: {namespace: d, name: " + name + "}}");
  auto broken = true;
  s.special = [&](const api::request& r) -> std::optional<api::response> {
    return broken && r.name == "a" ? std::optional{response_with(R"({"message":"odd"})", 500)}
                                   : std::nullopt;
  };
  s.start(quota_controller);
  CHECK(s.said["SetAside a"].find("counting what it limits: odd") != std::string::npos);
  CHECK(s.asked.count("resourcequotas/a") == 1);
  CHECK(s.asked.count("resourcequotas/b") == 2);
  broken = false;
  s.time.advance(30s);
  CHECK(s.said.contains("Resumed a"));
}

TEST_CASE("guard: an Event that cannot be deleted rests, and the others expire") {
  guarded_stage s;
  for (const auto* name : {"a", "b"}) {
    auto event = std::make_shared<api::object>();
    event->meta = {.name = name, .ns = "d", .version = revision{1}};
    event->body = share("{}");
    s.state->watched.push_back({api::event::kind::added, event, {}});
  }
  s.state->watched.push_back({api::event::kind::bookmark, s.state->watched[0].of, {}});
  s.special = [&](const api::request& r) { return response_with("{}", r.name == "a" ? 403 : 200); };
  s.start(event_ttl_controller);
  CHECK(s.asked == std::multiset<std::string>{"events/a", "events/b"});
  s.time.advance(30s);
  CHECK(s.asked.count("events/a") == 2);
}

TEST_CASE("guard: a migration that throws rests; another passes over an object and names it") {
  guarded_stage s;
  const resource migrations{"storagemigration.k8s.io", "v1beta1", "storageversionmigrations"};
  s.inform({migrations});
  for (const std::string name : {"secrets", "configmaps"})
    s.put(migrations, "{apiVersion: a/b, kind: K, metadata: {name: " + name
                        + "}, spec: {resource: {resource: " + name + "}}}");
  std::string last_status;
  s.special = [&](const api::request& r) -> std::optional<api::response> {
    if (r.name == "configmaps")
      last_status = r.body;
    if (r.verb != api::verb::list)
      return response_with(R"({"message":"odd"})", r.name == "3" ? 422 : 200);
    json list;
    for (int i = 0; i < 40; ++i)
      list["items"][i]["metadata"] = {{"namespace", "d"}, {"name", std::to_string(i)}};
    return response_with(r.resource == "secrets" ? R"({"items":[7]})" : list.dump());
  };
  s.start(storage_migration_controller);
  CHECK(s.said.contains("SetAside secrets"));
  CHECK(s.asked.count("secrets/") == 1);
  CHECK(s.asked.count("configmaps/39") == 1);
  CHECK(last_status.find(R"("type":"Failed")") != std::string::npos);
  CHECK(last_status.find("could not be stored anew, first d/3: odd") != std::string::npos);
}

TEST_CASE("guard: the cleanup of a custom kind gets past what throws, stays or is not served") {
  guarded_stage s;
  s.inform({custom_kinds::definitions});
  for (const std::string name : {"throws", "stays", "unserved"})
    s.put(custom_kinds::definitions,
          "{apiVersion: a/b, kind: K, metadata: {name: " + name + ", " + being_deleted
            + ", finalizers: [" + std::string{custom_kinds::cleanup}
            + "]}, spec: {group: a.b, names: {plural: " + name
            + "}, versions: [{name: v1, served: true, storage: true}]},"
              " status: {conditions: [{type: Established, status: 'True'}]}}");
  s.special = [&](const api::request& r) -> std::optional<api::response> {
    if (r.resource != "stays")
      return response_with(R"({"items":[7]})", r.resource == "unserved" ? 404 : 200);
    if (r.verb != api::verb::list)
      return response_with(R"({"message":"odd"})", r.name == "first" ? 403 : 200);
    if (r.options.next.empty())
      return response_with(
        R"({"metadata":{"continue":"x"},"items":[{"metadata":{"name":"first"}}]})");
    return response_with(s.asked.contains("stays/second")
                           ? R"({"items":[]})"
                           : R"({"items":[{"metadata":{"name":"second"}}]})");
  };
  s.start(custom_objects_controller);
  CHECK(s.said.contains("SetAside throws"));
  CHECK(s.asked.count("throws/") == 1);
  CHECK(s.asked.count("stays/second") == 1);
  CHECK(s.said["SetAside stays"].find("deleting stays first: odd") != std::string::npos);
  CHECK(s.asked.count("customresourcedefinitions/stays") == 0);
  CHECK(s.asked.count("customresourcedefinitions/unserved") > 0);
}

TEST_CASE("inspection: what the API cannot read gets an Event, whatever its kind") {
  guarded_stage s;
  const auto kinds = policy::inspection().reads;
  CHECK(kinds.size() == 15);
  s.inform(kinds);
  for (const auto& r : kinds) {
    const auto* of = schema::built_in()->find(r.group, r.version, r.plural);
    const auto head = "{apiVersion: " + of->api_version() + ", kind: " + std::string{of->kind};
    const auto* field = of->of->find("spec")           ? "spec"
                        : of->of->find("webhooks")     ? "webhooks"
                        : of->of->find("rules")        ? "rules"
                        : of->of->find("initializers") ? "initializers"
                                                       : "subjects";
    s.put(r, head + ", metadata: {name: " + r.plural + "}, " + field + ": 7}");
    s.put(r, head + ", metadata: {name: sound}}");
  }
  s.start([](const dependencies&) { return policy::inspection(); });
  CHECK(s.said.size() == kinds.size());
  for (const auto& r : kinds)
    CHECK_MESSAGE(s.said["SetAside " + r.plural].find("wrong type") != std::string::npos, r.plural);
  s.state->world.change(kinds[0], "", kinds[0].plural, [](json& t) {
    t = {{"apiVersion", t["apiVersion"]}, {"kind", t["kind"]}, {"metadata", t["metadata"]}};
  });
  s.state->publish();
  s.time.advance(5s);
  CHECK(s.said.contains("Resumed " + kinds[0].plural));
}

TEST_CASE("reconciler: a change of a quota ends the pause of what it refused") {
  guarded_stage s;
  s.inform({of::pods, of::replica_sets, resource_quotas});
  s.special = [](const api::request& r) -> std::optional<api::response> {
    if (r.verb != api::verb::create)
      return std::nullopt;
    return response_with(R"({"message":"pods is forbidden: exceeded quota: q"})", 403);
  };
  s.put(of::replica_sets, R"({apiVersion: apps/v1, kind: ReplicaSet, metadata: {namespace: d,
    name: web}, spec: {replicas: 1, selector: {matchLabels: {a: b}},
    template: {metadata: {labels: {a: b}}, spec: {}}}})");
  s.start(replica_set_controller);
  s.time.advance(35s); // the pause is 40 s by now
  const auto before = s.asked.count("pods/");
  for (const std::string ns : {"other", "d"}) {
    s.put(resource_quotas,
          "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: " + ns + "}}");
    s.time.advance(1s);
    CHECK((s.asked.count("pods/") > before) == (ns == "d"));
  }
}

} // namespace
} // namespace troupe::control
