// A pod leaves the nodes' service rules before it is stopped.
#include "actors/kernel/actor.hpp"
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::testing {
namespace {

enum class master_is : std::uint8_t { waiting, confirming, released, down };

struct rule_masters {
  std::vector<master_is> all;
  int asked = 0;
  bool clients = false;
};

/// The pod `p` runs, ignores TERM, and is behind the Service `web` if its label is `web`.
struct behind_service : rule_masters, node {
  explicit behind_service(std::vector<master_is> masters, const char* app = "web",
                          const std::string& more = "")
      : rule_masters{std::move(masters)}
      , node({.behave = [](const auto&, const auto&) { return fake::behaviour{.on_term = 1h}; }},
             engine::pulls::together, 0,
             [of = static_cast<rule_masters*>(this)](deterministic& in, kubelet::settings& s) {
               std::vector<endpoint_sync::sync_actor> handles;
               for (const auto& is : of->all)
                 handles.push_back(spawn_master(in, *of, is));
               s.leaving = {.limit = 5s,
                            .masters = [handles] { return handles; },
                            .has_clients = [of](const auto&, const auto&) { return of->clients; }};
             }) {
    api->put("services", json::parse(R"({"apiVersion":"v1","kind":"Service",
      "metadata":{"name":"web","namespace":"default"},
      "spec":{"clusterIP":"10.96.0.9","selector":{"app":"web","tier":"1"},"ports":[{"port":80}]}})"));
    create("p", plain + more);
    REQUIRE(until([&] { return condition("p", "Ready") == "True"; }));
    auto pod = *api->find("pods/default/p");
    pod["metadata"]["labels"] = {{"app", app}, {"tier", "1"}};
    api->put("pods", pod);
    world.advance(1s);
  }

  static endpoint_sync::sync_actor spawn_master(deterministic& in, rule_masters& of,
                                                const master_is& is) {
    using namespace endpoint_sync;
    const auto name = "master-" + std::to_string(&is - of.all.data());
    return kernel::spawn<sync_actor, kernel::stateless>(in.at(name), [&](auto* self) {
      return sync_actor::behavior_type{
        [&in, &of, &is, self](const await_rules&) -> kernel::reply<rules_progress> {
          ++of.asked;
          auto later = self->template promise<rules_progress>();
          if (is == master_is::waiting)
            in.world.after(answer_within,
                           [later]() mutable { later.answer(rules_progress{.missing = "n2"}); });
          else if (is == master_is::confirming)
            later.answer(rules_progress{.done = true});
          else
            later.answer(
              failure{is == master_is::released ? reason::not_found : reason::unavailable, "no"});
          return later;
        }};
    });
  }

  /// Of its deletion until its container is stopped, in tenths of a second.
  std::int64_t tenths_until_term(std::int64_t grace = 30) {
    const auto began = world.now();
    api->remove_pod("p", grace, began);
    REQUIRE(until([&] { return told("Killing"); }));
    return (world.now() - began) / 100ms;
  }
};

TEST_CASE("leaving: how long TERM waits") {
  using enum master_is;
  struct row {
    std::vector<master_is> masters;
    std::int64_t grace;
    std::int64_t tenths;
    bool warned;
  };
  for (const auto& r : std::vector<row>{{{confirming}, 30, 0, false},
                                        {{released, down, confirming}, 30, 0, false},
                                        {{waiting, confirming}, 30, 10, false},
                                        {{released, down}, 30, 0, false},
                                        {{waiting}, 30, 50, true},
                                        {{down, down}, 30, 50, true},
                                        {{waiting}, 4, 20, true},
                                        {{waiting}, 0, 0, false}}) {
    INFO("masters: ", r.masters.size(), ", grace: ", r.grace, ", tenths: ", r.tenths);
    behind_service n{r.masters};
    CHECK(n.asked == 0);
    const auto took = n.tenths_until_term(r.grace);
    CHECK((took >= r.tenths && took <= r.tenths + 4)); // Events gather, and timers are late
    CHECK(n.told("ServiceRulesUnconfirmed") == r.warned);
    CHECK(n.told("WaitingForServiceRules") == (r.tenths > 0));
    CHECK(n.asked < 60);
  }
}

TEST_CASE("leaving: a pod behind no Service asks nobody") {
  behind_service n{{master_is::waiting}, "db"};
  n.clients = true;
  CHECK(n.tenths_until_term() <= 2);
  CHECK(n.asked == 0);
}

TEST_CASE("leaving: the wait counts within the grace period, and a shorter one ends it") {
  behind_service n{{master_is::waiting}};
  SUBCASE("KILL comes on time") {
    n.api->remove_pod("p", 12, n.world.now());
    n.world.advance(11s);
    CHECK(n.phase("p") == "Running");
    CHECK(n.until([&] { return n.api->find("pods/default/p") == nullptr; }, 2500ms));
  }
  SUBCASE("by force") {
    n.api->remove_pod("p", 30, n.world.now());
    n.world.advance(1500ms);
    CHECK(n.tenths_until_term(0) <= 2);
  }
}

TEST_CASE("leaving: connections get up to a second more") {
  for (const duration open_for : {300ms, 60'000ms}) {
    behind_service n{{master_is::confirming}};
    n.clients = true;
    n.world.world.after(open_for, [&] { n.clients = false; });
    const auto least = std::min<duration>(open_for, 1s) / 100ms;
    const auto took = n.tenths_until_term();
    CHECK((took >= least && took <= least + 2));
  }
}

TEST_CASE("leaving: a pod that its node ends is not ready, and runs until that is confirmed") {
  behind_service n{{master_is::waiting}, "web", R"(,"activeDeadlineSeconds":20)"};
  REQUIRE(n.until([&] { return n.told("WaitingForServiceRules"); }));
  CHECK(n.condition("p", "Ready") == "False");
  CHECK_FALSE(n.told("Killing"));
  n.all[0] = master_is::confirming;
  CHECK(n.until([&] { return n.told("ServiceRulesConfirmed") && n.told("Killing"); }, 2s));
}

TEST_CASE("leaving: a node without masters waits only two seconds to end a pod") {
  behind_service n{{master_is::down, master_is::down}, "web", R"(,"activeDeadlineSeconds":20)"};
  REQUIRE(n.until([&] { return n.asked > 0; }));
  n.world.advance(1500ms);
  CHECK_FALSE(n.told("Killing"));
  CHECK(n.until([&] { return n.told("ServiceRulesUnconfirmed") && n.told("Killing"); }, 1500ms));
}

} // namespace
} // namespace troupe::kubelet::testing
