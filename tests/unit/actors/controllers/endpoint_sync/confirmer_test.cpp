#include "actors/client/snapshot.hpp"
#include "actors/controllers/endpoint_sync/confirmer.hpp"
#include "actors/kernel/actor.hpp"
#include "tests/support/deterministic.hpp"
#include "tests/unit/actors/controllers/endpoint_sync/objects.hpp"

namespace troupe::endpoint_sync {
namespace {

const json ready{{"ready", true}};
const json unready{{"ready", false}};
const json terminating{{"ready", false}, {"terminating", true}};

/// The pod `p`, as of revision 10.
await_rules about_p(bool leaving = true) {
  return {{{"ns", "p", revision{10}, {{"app", "web"}}, {"10.244.1.2"}, {"http/TCP"}}}, leaving, {}};
}

struct node_state {
  revision applied{};
  bool released = false;
  int asked = 0;
};

/// A master with the Service `web`, and the nodes a and b.
struct master {
  deterministic world;
  std::map<std::string, node_state> nodes{{"a", {}}, {"b", {}}};
  std::map<std::string, client::snapshot_step> steps;
  confirmer_actor actor;

  explicit master(duration age = back_within + 1s) {
    const auto informer = world.listener<client::informer_actor, client::inform>().first;
    std::map<std::string, rules_actor> all;
    for (auto& [name, state] : nodes)
      all[name] = spawn_node(name, &state);
    actor = spawn_confirmer(world.at("sync"),
                            {.services = informer,
                             .slices = informer,
                             .rules_of = [all](const auto& who) { return all.at(who.name); },
                             .follow_links = [] {},
                             .limit = 5s});
    service(json::object());
    slice(ready, 5);
    for (const auto& [name, state] : nodes)
      link(name);
    world.advance(age);
  }

  /// One that is behind answers after 100 ms.
  rules_actor spawn_node(const std::string& name, node_state* state) {
    using pointer = kernel::self_ptr<rules_actor, kernel::stateless>;
    return kernel::spawn<rules_actor, kernel::stateless>(world.at(name), [=, this](pointer self) {
      return rules_actor::behavior_type{
        [=, this](const confirm_rules& m) -> kernel::reply<rules_applied> {
          ++state->asked;
          auto later = self->promise<rules_applied>();
          if (state->released)
            later.answer(failure{.reason = reason::not_found, .message = "there is no portal"});
          else
            world.world.after(m.upto > state->applied ? 100ms : 0ms,
                              [=]() mutable { later.answer(rules_applied{state->applied}); });
          return later;
        }};
    });
  }

  void link(const std::string& name) {
    world.tell(actor, kernel::link_up{{name, kernel::role::node}});
    world.advance(10ms);
  }
  void inform(const char* resource, const api::object_ptr& o) {
    auto& step = steps[resource];
    step.after.index(false);
    step.changes = {{o, step.after.put(o)}};
    const bool whole = step.serial++ == 0;
    world.tell(
      actor,
      client::informed{std::make_shared<client::informed::news>(client::informed::news{
        {}, resource, whole, {}, o->meta.version, std::make_shared<client::snapshot_step>(step)})});
  }
  void service(const json& changes) {
    json spec = json::parse(R"({"clusterIP":"10.96.0.9","selector":{"app":"web"},
                                "ports":[{"port":80,"targetPort":"http"}]})");
    spec.merge_patch(changes);
    inform("services", object_of("Service", "web", revision{steps["services"].serial + 1}, "",
                                 {{"spec", spec}}));
  }
  /// Null: `p` is not in it.
  void slice(const json& conditions, std::uint64_t version, const std::string& name = "web-1") {
    const json one{{"addresses", {"10.244.1.2"}},
                   {"conditions", conditions},
                   {"targetRef", {{"uid", conditions.is_null() ? "other" : "p"}}}};
    inform("endpointslices", object_of("EndpointSlice", name, revision{version}, "Service/web",
                                       {{"endpoints", json::array({one})},
                                        {"addressType", name.ends_with("v6") ? "IPv6" : "IPv4"}}));
  }
  void apply(std::uint64_t version) {
    for (auto& [name, state] : nodes)
      state.applied = revision{version};
  }
  /// "done", "needless", "done without NAMES", or what it waits for.
  std::string ask(const await_rules& question = about_p()) {
    const auto said = world.ask<rules_progress>(actor, question).value();
    if (!said.done)
      return said.missing;
    return said.needless          ? "needless"
           : said.missing.empty() ? "done"
                                  : "done without " + said.missing;
  }
};

const std::string slices_of_web = "the EndpointSlices of the Service web";

TEST_CASE("confirmer: it waits for the slices, then for each node, and asks nobody otherwise") {
  master m;
  m.world.advance(1min);
  CHECK(m.nodes["a"].asked == 1);
  CHECK(m.ask() == slices_of_web);
  m.slice(terminating, 12);
  m.apply(11);
  CHECK(m.ask() == "a, b");
  m.nodes["a"].applied = revision{12};
  CHECK(m.ask() == "b");
  m.apply(12);
  CHECK(m.ask() == "done");
  const auto asked = m.nodes["b"].asked;
  CHECK(m.ask() == "done");
  m.world.advance(1min);
  CHECK(m.nodes["b"].asked == asked);
}

TEST_CASE("confirmer: a question is answered as soon as the change has come") {
  for (const bool of_service : {false, true}) {
    master m;
    m.apply(12);
    m.world.world.after(200ms, [&] {
      of_service ? m.service({{"selector", {{"app", "other"}}}}) : m.slice(terminating, 12);
    });
    const auto began = m.world.now();
    CHECK(m.ask() == (of_service ? "needless" : "done"));
    CHECK(m.world.now() - began < 300ms);
  }
}

TEST_CASE("confirmer: a pod with two addresses must be in the slices of both families") {
  master m;
  m.apply(99);
  m.service({{"clusterIPs", json::array({"10.96.0.9", "fd00:96::9"})}});
  auto both = about_p(false);
  both.pods[0].addresses.emplace_back("fd00:244::2");
  CHECK(m.ask(about_p(false)) == "done");
  CHECK(m.ask(both) == slices_of_web);
  m.slice(ready, 12, "web-v6");
  CHECK(m.ask(both) == "done");
}

TEST_CASE("confirmer: what the slices must show") {
  struct row {
    json conditions;
    std::uint64_t version;
    bool leaving;
    bool done;
  };
  for (const auto& r : std::vector<row>{{terminating, 12, true, true},
                                        {unready, 12, true, true},
                                        {unready, 9, true, false}, // this master is behind
                                        {nullptr, 12, true, false},
                                        {ready, 12, true, false},
                                        {ready, 12, false, true},
                                        {terminating, 12, false, true},
                                        {unready, 12, false, false},
                                        {nullptr, 12, false, false}}) {
    INFO(r.conditions.dump(), " at ", r.version, ", leaving: ", r.leaving);
    master m;
    m.apply(99);
    m.slice(r.conditions, r.version);
    CHECK(m.ask(about_p(r.leaving)) == (r.done ? "done" : slices_of_web));
  }
  master dual;
  dual.apply(12);
  dual.slice(terminating, 12);
  dual.slice(ready, 6, "web-v6");
  CHECK(dual.ask() == slices_of_web);
  dual.slice(terminating, 13, "web-v6");
  CHECK(dual.ask() == "a, b");
}

TEST_CASE("confirmer: a pod that no rule follows waits for nothing") {
  for (const auto* spec :
       {R"({"selector":{"app":"db"}})", R"({"selector":null})", R"({"clusterIP":"None"})",
        R"({"publishNotReadyAddresses":true})", R"({"ports":[{"port":1,"targetPort":"grpc"}]})",
        R"({"clusterIP":"fd00::9"})"}) {
    CAPTURE(spec);
    master m{0s};
    m.service(json::parse(spec));
    CHECK(m.ask() == "needless");
    auto ahead = about_p();
    ahead.services = revision{3};
    CHECK(m.ask(ahead) == "a master that knows the Services");
  }
}

TEST_CASE("confirmer: released nodes and nodes without rules are not waited for") {
  master m;
  m.nodes["a"].released = true;
  m.link("a");
  m.slice(terminating, 12);
  CHECK(m.ask() == "b");
  m.nodes["b"].applied = every_revision;
  m.link("b");
  m.slice(ready, 13);
  CHECK(m.ask() == "needless");
  m.nodes["a"].released = false; // upgraded
  m.link("a");
  CHECK(m.ask(about_p(false)) == "a");
}

TEST_CASE("confirmer: a new master, and a node without a link, are waited for two seconds") {
  master m{0s};
  m.apply(12);
  m.slice(terminating, 12);
  CHECK(m.ask() == "a master that has just started");
  m.world.advance(back_within);
  m.slice(terminating, 13);
  m.nodes["a"].applied = revision{13};
  m.world.tell(m.actor, kernel::link_down{{"b", kernel::role::node}, {}});
  CHECK(m.ask() == "b");
  m.world.advance(500ms);
  CHECK(m.ask() == "done");
}

TEST_CASE("confirmer: a node that stays behind holds up one wait, until it has caught up") {
  master m;
  m.slice(terminating, 12);
  m.nodes["a"].applied = revision{99};
  CHECK(m.ask() == "b");
  m.world.advance(5s);
  CHECK(m.ask() == "done without b");
  m.nodes["b"].applied = revision{12};
  m.world.advance(1s);
  m.slice(terminating, 13);
  CHECK(m.ask() == "b");
}

} // namespace
} // namespace troupe::endpoint_sync
