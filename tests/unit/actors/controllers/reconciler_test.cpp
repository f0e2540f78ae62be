#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/dropped_events.hpp"
#include "actors/controllers/shell/outbox.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "actors/kernel/actor.hpp"
#include "config/api/views/pod.hpp"
#include "tests/unit/actors/controllers/world_api.hpp"

#include <doctest/doctest.h>

namespace troupe::control {
namespace {

using nlohmann::json;
using testing::world_api;

json replica_set(int replicas) {
  return {
    {"apiVersion", "apps/v1"},
    {"kind", "ReplicaSet"},
    {"metadata", {{"name", "web"}, {"namespace", "d"}}},
    {"spec",
     {{"replicas", replicas},
      {"selector", {{"matchLabels", {{"app", "web"}}}}},
      {"template", {{"metadata", {{"labels", {{"app", "web"}}}}}, {"spec", json::object()}}}}}};
}

json deployment(int replicas, const std::string& image) {
  auto tree = replica_set(replicas);
  tree["kind"] = "Deployment";
  tree["spec"]["template"]["spec"]["containers"] = json::array({{{"name", "c"}, {"image", image}}});
  return tree;
}

/// A world with its API, informers and the given controllers, in a leader's place.
struct setting {
  explicit setting(const std::vector<registration>& run, std::uint64_t seed = 1) : time(seed) {
    api = testing::spawn_api(time.at("api"), state);
    for (const auto& r : {of::pods, of::replica_sets, of::deployments})
      informers.emplace(r, testing::spawn_informer(time.at("informers/" + r.plural), state, r));
    for (const auto& r : run)
      start(r);
  }
  reconciler_actor start(const registration& what) {
    auto at = time.at("controllers/" + what.name + std::to_string(++started));
    at.fence = kernel::fence{term_id{1}};
    return spawn_reconciler(at, {.what = what, .informers = informers, .api = api, .user = {}});
  }
  std::size_t pods() { return state->world.list(of::pods).size(); }

  deterministic time;
  testing::world_ptr state = std::make_shared<world_api>();
  client::api_actor api;
  std::map<resource, client::informer_actor> informers;
  int started = 0;
};

TEST_CASE("reconciler: makes exactly what was asked for, however late the informers are") {
  for (auto lag : {1ms, 50ms, 800ms}) {
    setting s{{replica_set_controller({})}};
    s.state->lag = lag;
    std::size_t most = 0;
    s.state->world.check = [&] { most = std::max(most, s.pods()); };
    s.state->world.put(of::replica_sets, replica_set(30));
    s.state->publish();
    s.time.advance(10s);
    CHECK(s.pods() == 30);
    CHECK(most == 30);
    CHECK(s.state->world.tree(of::replica_sets, "d", "web")["status"]["replicas"] == 30);
  }
}

TEST_CASE("reconciler: takes in a large state in slices, then the later news, and only then plans") {
  constexpr auto count = 3 * client::snapshot::slice + 1;
  auto named = [](const std::string& name) {
    auto o = std::make_shared<api::object>();
    o->meta = {.name = name, .ns = "d"};
    o->body = share("{}");
    return o;
  };
  client::snapshot_step step;
  step.after.index(true);
  auto news = [&](bool whole) {
    ++step.serial;
    return client::informed{std::make_shared<const client::informed::news>(
      client::informed::news{.resource = "pods",
                             .whole = whole,
                             .upto = revision{step.serial},
                             .step = std::make_shared<const client::snapshot_step>(step)})};
  };
  std::vector<std::string> shown;
  std::vector<std::size_t> planned; // how many were shown by then
  registration counts;
  counts.name = "counts";
  counts.reads = {of::pods};
  counts.concerns = [&](const cache&, const resource&, const api::object_ptr& now,
                        const api::object_ptr&, keys& due) {
    shown.push_back(now->meta.name);
    due.insert("all");
  };
  counts.plan = [&](const cache&, const std::string&, const moment&) {
    planned.push_back(shown.size());
    return actions{};
  };
  setting s{{}};
  s.informers.clear();
  auto reconciler = s.start(counts);
  for (std::size_t i = 0; i < count; ++i)
    step.after.put(named("p" + std::to_string(i)));
  s.time.tell(reconciler, news(true));
  auto late = named("late");
  step.changes = {{late, step.after.put(late)}};
  s.time.tell(reconciler, news(false));
  step.changes.clear();
  s.time.tell(reconciler, news(true)); // the same again
  s.time.settle();
  CHECK(shown.size() == client::snapshot::slice);
  s.time.advance(100ms);
  CHECK(planned == std::vector{count + 1});
  CHECK(shown.back() == "late");
}

TEST_CASE("outbox: counts the Events for which it has no room, and Warnings have more") {
  deterministic time;
  const auto before = dropped_events.load();
  using self_ptr = kernel::self_ptr<client::informed_actor, kernel::stateless>;
  auto overloaded = kernel::spawn<client::informed_actor, kernel::stateless>(
    time.at("overloaded"), [](self_ptr self) { // without a fence it writes none
      outbox out;
      out.open(*self, {.api = {}, .user = {}, .component = "test", .waiting_events = 2});
      random_source random{1};
      emit e{.about = {}, .api_version = {}, .object_kind = {}, .reason = "Made", .message = {}};
      for (int i = 0; i < 8; ++i) {
        e.what = i < 5 ? emit::kind::normal : emit::kind::warning;
        out.record(e, random);
      }
      return client::informed_actor::behavior_type{[](const client::informed&) {}};
    });
  time.tell(overloaded, client::informed{std::make_shared<const client::informed::news>()});
  time.settle();
  CHECK(dropped_events.load() - before == 3 + 1);
}

TEST_CASE("reconciler: a second leader's controller with an old cache counts before it creates") {
  setting s{{}};
  s.state->lag = 300ms;
  s.state->world.put(of::replica_sets, replica_set(5));
  s.state->publish();
  auto first = s.start(replica_set_controller({}));
  s.time.advance(20ms); // it has created, and no informer knows yet
  CHECK(s.pods() == 5);
  s.start(replica_set_controller({}));
  s.time.advance(100ms);
  CHECK(s.state->lists > 1); // compared, found to be behind, compared again
  s.time.advance(10s);
  CHECK(s.pods() == 5);
}

TEST_CASE("reconciler: no more keys are performed at once than it is told") {
  for (std::size_t at_once : {1U, 3U}) {
    CAPTURE(at_once);
    setting s{{}};
    std::size_t under_way = 0;
    std::size_t most = 0;
    std::set<std::string> served;
    s.state->refuse = [&](const api::request& r) -> std::optional<failure> {
      if (r.verb == api::verb::patch) {
        --under_way;
        served.insert(r.name);
      }
      return std::nullopt;
    };
    registration marks;
    marks.name = "marks";
    marks.reads = {of::replica_sets};
    marks.concerns = [](const cache&, const resource&, const api::object_ptr& now,
                        const api::object_ptr& before, keys& due) {
      if (now && !before)
        due.insert(now->meta.name);
    };
    marks.plan = [&](const cache&, const std::string& key, const moment&) -> actions {
      most = std::max(most, ++under_way);
      return {patch{.at = {of::replica_sets, "d", key}, .body = R"({"spec":{"paused":true}})"}};
    };
    for (int i = 0; i < 9; ++i) {
      auto tree = replica_set(0);
      tree["metadata"]["name"] = "web-" + std::to_string(i);
      s.state->world.put(of::replica_sets, tree);
    }
    s.state->publish();
    auto at = s.time.at("controllers/marks");
    at.fence = kernel::fence{term_id{1}};
    spawn_reconciler(
      at, {.what = marks, .informers = s.informers, .api = s.api, .user = {}, .at_once = at_once});
    s.time.advance(5s);
    CHECK(served.size() == 9);
    CHECK(most == at_once);
  }
}

TEST_CASE("reconciler: among 200 new sets, each has its first pod long before all have theirs") {
  setting s{{replica_set_controller({})}};
  s.time.advance(1s);
  std::size_t made = 0;
  std::size_t before_last = 0;
  s.state->answer = [&](const api::request& r) -> std::optional<api::response> {
    if (r.verb == api::verb::list)
      return std::nullopt;
    if (r.resource == "pods" && r.ns == "z")
      before_last = made;
    made += r.resource == "pods" ? 1 : 0;
    return api::response{};
  };
  for (int i = 0; i <= 200; ++i) {
    auto tree = replica_set(i < 200 ? 10 : 1);
    tree["metadata"]["namespace"] = i < 200 ? "n" + std::to_string(i) : "z";
    s.state->world.put(of::replica_sets, tree);
  }
  s.state->publish();
  s.time.advance(1s);
  CHECK(made == 2001);
  CHECK(before_last > 0);
  CHECK(before_last < 700);
}

TEST_CASE("reconciler: a set whose namespace is being deleted stops asking for pods") {
  setting s{{replica_set_controller({})}};
  int tries = 0;
  s.state->refuse = [&](const api::request& r) -> std::optional<failure> {
    if (r.verb != api::verb::create)
      return std::nullopt;
    ++tries;
    return failure{.reason = reason::forbidden,
                   .message = "no new content in namespace d because it is being terminated"};
  };
  s.state->world.put(of::replica_sets, replica_set(1));
  s.state->publish();
  s.time.advance(20s);
  CHECK(tries == 1);
  s.state->refuse = nullptr;
  s.time.advance(20s);
  CHECK(s.pods() == 1);
}

TEST_CASE("reconciler: retries with pauses what is refused, and tells why") {
  setting s{{replica_set_controller({})}};
  bool full = true;
  int tries = 0;
  s.state->refuse = [&](const api::request& r) -> std::optional<failure> {
    if (!full || r.verb != api::verb::create || r.resource != "pods")
      return std::nullopt;
    ++tries;
    return failure{.reason = reason::forbidden, .message = "exceeded quota"};
  };
  s.state->world.put(of::replica_sets, replica_set(2));
  s.state->publish();
  s.time.advance(5s);
  CHECK(tries > 3);
  CHECK(tries < 40);
  auto conditions = s.state->world.tree(of::replica_sets, "d", "web")["status"]["conditions"];
  CHECK(conditions[0]["reason"] == "FailedCreate");
  full = false;
  s.time.advance(60s);
  CHECK(s.pods() == 2);
}

TEST_CASE("reconciler: after a refusal it tries one write, not many") {
  setting s{{replica_set_controller({})}};
  int tries = 0;
  s.state->refuse = [&](const api::request& r) -> std::optional<failure> {
    if (r.verb != api::verb::create || r.resource != "pods")
      return std::nullopt;
    ++tries;
    return failure{.reason = reason::forbidden, .message = "exceeded quota"};
  };
  s.state->world.put(of::replica_sets, replica_set(20));
  s.state->publish();
  s.time.advance(5s);
  CHECK(tries < 16 + 15);
}

TEST_CASE("reconciler: what a full plan leaves out is planned next, also without news") {
  registration marks;
  marks.name = "marks";
  marks.reads = {of::replica_sets};
  marks.concerns = [](const cache&, const resource&, const api::object_ptr& now,
                      const api::object_ptr&, keys& due) { due.insert(key_of(now->meta)); };
  std::size_t sent = 0;
  marks.plan = [&](const cache&, const std::string&, const moment&) {
    actions out;
    for (auto i = sent; i < actions::most_writes + 5; ++i)
      out.push_back(remove{.at = {of::pods, "d", std::to_string(i)}});
    return out;
  };
  setting s{{marks}};
  s.state->refuse = [&](const api::request&) -> std::optional<failure> {
    ++sent;
    return failure{.reason = reason::not_found};
  };
  s.state->world.put(of::replica_sets, replica_set(0));
  s.state->publish();
  s.time.advance(2s);
  CHECK(sent == actions::most_writes + 5);
}

TEST_CASE("reconciler: an object on which it throws is set aside, and the others go on") {
  for (bool in_plan : {false, true}) {
    CAPTURE(in_plan);
    auto what = replica_set_controller({});
    auto check = [](const api::object_ptr& o) {
      invariant(!o || !o->meta.labels.contains("poison"), "no set is poisoned");
    };
    if (in_plan)
      what.plan = [check, own = what.plan](const cache& c, const auto& key, const moment& m) {
        check(c.get(of::replica_sets, "d", parts_of(key).second));
        return own(c, key, m);
      };
    else
      what.concerns = [check, own = what.concerns](const cache& c, const resource& r,
                                                   const auto& now, const auto& before, keys& due) {
        check(now);
        check(before);
        own(c, r, now, before, due);
      };
    what.finalizer = "troupe/test";
    setting s{{what}};
    auto& w = s.state->world;
    std::string said;
    s.state->refuse = [&](const api::request& r) -> std::optional<failure> {
      auto event = r.resource == "events" ? json::parse(r.body) : json::object();
      if (event.value("reason", "") == "SetAside" || event.value("reason", "") == "Resumed")
        said += event.value("reason", "") + ' ' + event["involvedObject"].value("name", "") + ' ';
      return std::nullopt;
    };
    auto pass = [&] {
      s.state->publish();
      s.time.advance(5s);
    };
    for (const auto* name : {"a", "b"}) {
      auto tree = replica_set(1);
      tree["metadata"]["name"] = name;
      tree["metadata"]["labels"]["poison"] = "yes";
      tree["metadata"]["finalizers"].push_back(what.finalizer);
      w.put(of::replica_sets, tree);
    }
    w.put(of::replica_sets, replica_set(2));
    pass();
    CHECK(s.pods() == 2);
    CHECK(said.find("SetAside a ") != std::string::npos);
    CHECK(said.find("SetAside b ") != std::string::npos);
    w.change(of::replica_sets, "d", "a", [](json& t) { t["metadata"].erase("labels"); });
    w.perform({remove{.at = {of::replica_sets, "d", "b"}}});
    pass();
    CHECK(s.pods() == 3);
    CHECK(said.find("Resumed a ") != std::string::npos);
    CHECK_FALSE(w.has(of::replica_sets, "d", "b"));
  }
}

TEST_CASE("reconciler: without its term it does nothing") {
  setting s{{}};
  s.state->world.put(of::replica_sets, replica_set(2));
  s.state->publish();
  auto at = s.time.at("controllers/late");
  at.fence = kernel::fence{term_id{1}};
  at.fence->withdraw();
  spawn_reconciler(
    at, {.what = replica_set_controller({}), .informers = s.informers, .api = s.api, .user = {}});
  s.time.advance(5s);
  CHECK(s.pods() == 0);
}

TEST_CASE("reconciler: deployments roll with their ReplicaSets, never beyond replicas and surge") {
  setting s{{replica_set_controller({}), deployment_controller({})}};
  s.state->lag = 20ms;
  auto active = [&] {
    auto all = s.state->world.views<views::pod>(of::pods);
    return std::count_if(all.begin(), all.end(), [](const auto& p) { return p.active(); });
  };
  std::int64_t most = 0;
  s.state->world.check = [&] { most = std::max<std::int64_t>(most, active()); };
  auto kubelet = [&] {
    for (int round = 0; round < 100; ++round) {
      s.time.advance(100ms);
      for (const auto& p : s.state->world.views<views::pod>(of::pods, "d"))
        if (p.meta.deleted)
          s.state->world.erase(of::pods, "d", p.meta.name);
        else if (!p.ready())
          s.state->world.change(of::pods, "d", p.meta.name, [&](json& t) {
            t["spec"]["nodeName"] = "n";
            t["status"] = {{"phase", "Running"},
                           {"conditions", json::array({{{"type", "Ready"}, {"status", "True"}}})}};
          });
      s.state->publish();
    }
  };
  s.state->world.put(of::deployments, deployment(4, "a"));
  s.state->publish();
  kubelet();
  CHECK(active() == 4);
  s.state->world.put(of::deployments, deployment(4, "b"));
  s.state->publish();
  kubelet();
  CHECK(active() == 4);
  CHECK(most == 5); // 25 % of four
  auto status = s.state->world.tree(of::deployments, "d", "web")["status"];
  CHECK(status["updatedReplicas"] == 4);
  CHECK(status["availableReplicas"] == 4);
  CHECK(s.state->world.list(of::replica_sets).size() == 2);
}

} // namespace
} // namespace troupe::control
