#include "actors/controllers/endpoint_sync/rollouts.hpp"
#include "tests/unit/actors/controllers/endpoint_sync/objects.hpp"

#include <algorithm>

namespace troupe::endpoint_sync {
namespace {

/// The workload `web` in a rollout, with the ready pods `old` and `new`.
struct rolling {
  workload_kind kind;
  control::cache known{{kind.of, control::of::replica_sets, control::of::pods}};
  rollouts book{kind, 5s};
  std::uint64_t version = 0;
  std::uint64_t round = 0;
  instant now{};

  explicit rolling(const std::string& controller) : kind(*workload_of(controller)) {
    updated(1);
    put(control::of::replica_sets, "ReplicaSet", "web-1", "Deployment/web",
        {{"spec", {{"replicas", 2}}}});
    pod("old");
    pod("new");
  }

  bool has_sets() const { return kind.of == control::of::deployments; }
  void put(const control::resource& of, const char* what, const std::string& name,
           const std::string& owner, const json& rest) {
    known.put(of, object_of(what, name, revision{++version}, owner, rest),
              [&](const auto&, const auto& o, const auto&) {
                if (of == control::of::pods)
                  book.note(known, o->meta, false);
              });
  }
  void updated(int count) {
    put(kind.of, kind.kind, "web", "", {{"status", {{kind.updated, count}, {kind.present, 3}}}});
  }
  void pod(const std::string& name, const char* is_ready = "True") {
    const json condition{{"type", "Ready"}, {"status", is_ready}};
    put(control::of::pods, "Pod", name,
        has_sets() ? "ReplicaSet/web-1" : kind.kind + std::string{"/web"},
        {{"status", {{"podIP", "10.244.1.2"}, {"conditions", json::array({condition})}}}});
  }
  static control::action scale(int to) {
    return control::patch{{control::of::replica_sets, "ns", "web-1"},
                          json{{"spec", {{"replicas", to}}}}.dump()};
  }

  /// Of a plan with this write: what is performed, and the pods that it asks about.
  std::string judge(std::optional<control::action> write = {}) {
    if (!write)
      write = has_sets() ? scale(1) : control::remove{{control::of::pods, "ns", "old"}};
    const control::action status = control::patch{{kind.of, "ns", "web"}, "{}", "status"};
    const auto said = book.judge(known, "ns/web", {*write, control::emit{}, status}, now);
    CHECK(std::ranges::count(said.plan, status) == 1);
    std::string out;
    for (const auto& a : said.plan) {
      const auto* e = std::get_if<control::emit>(&a);
      if (e != nullptr)
        out += e->reason.empty() ? "" : ' ' + e->reason;
      else if (std::holds_alternative<control::again>(a))
        out += " waits";
      else if (a != status)
        out += a == *write ? " goes" : " goes less far";
    }
    const bool has_its_event = std::ranges::count(said.plan, control::action{control::emit{}}) == 1;
    CHECK(has_its_event == (out.find("goes") != std::string::npos));
    for (const auto& asked : said.ask.value_or(await_rules{}).pods)
      out += ' ' + asked.uid;
    round = said.ask ? said.round : round;
    return out.substr(1);
  }
  void answer(bool done, const char* missing = "") {
    now += done ? 1ms : 1000ms;
    book.answered("ns/web", round, {.done = done, .missing = missing});
  }
};

TEST_CASE("rollouts: a step waits for the pods that became ready before it") {
  for (const auto* controller : {"deployment", "statefulset", "daemonset"}) {
    CAPTURE(controller);
    rolling r{controller};
    CHECK(r.judge() == "waits new old");
    r.pod("newer");
    r.pod("starting", "False");
    CHECK(r.judge() == "waits");
    r.answer(true);
    CHECK(r.judge() == "goes waits newer");
    r.answer(true);
    CHECK(r.judge() == "goes");
    CHECK(r.judge() == "goes");
    r.pod("starting");
    CHECK(r.judge() == "waits starting");
  }
  CHECK(workload_of("replicaset") == nullptr);
}

TEST_CASE("rollouts: while pods keep becoming ready, each step goes as far as is confirmed") {
  rolling r{"deployment"};
  CHECK(r.judge(rolling::scale(1)) == "waits new old");
  for (int i = 0; i < 10; ++i) {
    const auto pod = "p" + std::to_string(i);
    r.pod(pod);
    r.now += 900ms;
    r.answer(true);
    CHECK(r.judge(rolling::scale(0)) == (i == 0 ? "goes less far waits " : "goes waits ") + pod);
  }
}

TEST_CASE("rollouts: scaling, and the removal of what is not ready, wait for nothing") {
  rolling r{"deployment"};
  CHECK(r.judge(rolling::scale(3)) == "goes");
  r.pod("broken", "False");
  CHECK(r.judge(control::remove{{control::of::pods, "ns", "broken"}}) == "goes");
  r.updated(3);
  CHECK(r.judge() == "goes");
}

TEST_CASE("rollouts: a long wait is told of once, and ends at the limit") {
  rolling r{"deployment"};
  r.judge();
  r.answer(false, "n2");
  CHECK(r.judge() == "WaitingForServiceRules waits new old");
  r.answer(false, "n2");
  CHECK(r.judge() == "waits new old");
  SUBCASE("confirmed") {
    r.answer(true);
    CHECK(r.judge() == "ServiceRulesConfirmed goes");
  }
  SUBCASE("without a late node") {
    r.answer(true, "n2");
    CHECK(r.judge() == "ServiceRulesUnconfirmed goes");
  }
  SUBCASE("never answered") {
    r.now += 3s;
    CHECK(r.judge() == "ServiceRulesUnconfirmed goes");
    r.answer(false, "n2");
  }
  CHECK(r.judge() == "goes");
}

} // namespace
} // namespace troupe::endpoint_sync
