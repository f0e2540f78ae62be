#include "actors/chaos/observers/objects/mirror.hpp"
#include "config/base/random.hpp"
#include "tests/unit/actors/chaos/objects/samples.hpp"

#include <doctest/doctest.h>

#include <deque>

namespace troupe::chaos::objects::samples {
namespace {

TEST_CASE("seen: an item of a list, which has no kind") {
  auto pod = read_seen(kind::pod, R"({"metadata": {"name": "a", "resourceVersion": "7"},
    "spec": {"nodeName": "n1", "restartPolicy": "Never", "containers": [{"readinessProbe": {}}]},
    "status": {"phase": "Running", "podIP": "10.1.0.2", "containerStatuses": [
      {"name": "c", "containerID": "simulated://1", "state": {"running": {}}}]}})");
  REQUIRE(pod);
  CHECK(pod->meta.version == revision{7});
  const auto& p = pod->pod();
  CHECK((p.once && p.probed && p.runs() && p.simulated() && !p.ready && p.ip == "10.1.0.2"));

  auto web = read_seen(kind::deployment, R"({"metadata": {"name": "w"}, "spec": {"replicas": 6}})");
  CHECK((web->workload().surge == 2 && web->workload().unavailable == 1));
  for (const auto* bad : {"", "[]", "{", "{}", R"({"metadata": {"name": "a", "labels": 1}})"})
    CHECK(!read_seen(kind::pod, bad));
}

TEST_CASE("history: after each exact step it is a state that the cluster had") {
  const std::array kinds{kind::pod, kind::service, kind::node};
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    random_source random{seed};
    history h{kinds};
    std::vector<std::map<std::string, seen_ptr>> truth(2); // by revision, then by uid
    std::array<std::deque<std::pair<seen_ptr, bool>>, 3> late;
    std::map<std::string, seen_ptr> told;
    int exact = 0;
    for (auto k : kinds)
      h.listed(k, {}, revision{1}, start);
    for (int round = 0; round < 300; ++round) {
      const auto which = random.below(3);
      const auto k = kinds[which];
      if (random.chance(1, 2)) {
        auto o = object(k, std::to_string(which * 10 + random.below(3)), {});
        o.meta.version = revision{truth.size()};
        const auto made = std::make_shared<const seen>(o);
        truth.push_back(truth.back());
        const bool gone = random.chance(1, 3) && truth.back().erase(o.meta.uid) > 0;
        if (!gone)
          truth.back()[o.meta.uid] = made;
        late[which].emplace_back(made, gone);
      } else if (random.chance(1, 20)) {
        std::vector<seen_ptr> all;
        for (const auto& [uid, o] : truth.back())
          if (o->kind == k)
            all.push_back(o);
        h.listed(k, all, revision{truth.size() - 1}, start); // older events may still come
      } else if (late[which].empty()) {
        h.reached(k, revision{truth.size() - 1});
      } else {
        const auto [o, gone] = late[which].front();
        late[which].pop_front();
        h.changed(o, gone, instant{duration{raw(o->meta.version)}});
      }
      while (auto s = h.next()) {
        for (const auto& c : s->changes) {
          const auto& uid = c.last().meta.uid;
          REQUIRE((std::exchange(told[uid], c.after) == c.before));
          if (!c.after)
            told.erase(uid);
        }
        exact += s->exact ? 1 : 0;
        if (s->exact)
          REQUIRE((told == truth.at(s->at.time_since_epoch().count())));
      }
    }
    CHECK(exact > 0);
  }
}

/// Keeps the requests for the test to answer.
struct patient_world final : world {
  struct open_watch {
    call what;
    std::function<void(std::string_view)> line;
    then<void> ended;
  };
  instant time = start;
  std::multimap<instant, std::function<void()>> timers;
  std::vector<std::pair<call, then<answer>>> asked;
  std::vector<open_watch> watches;

  instant now() override { return time; }
  void after(duration d, std::function<void()> work) override { timers.emplace(time + d, work); }
  std::vector<std::string> masters() const override { return {"m1", "m2", "m3"}; }
  void ask(call what, then<answer> done) override { asked.emplace_back(what, done); }
  std::shared_ptr<void> watch(call what, std::function<void(std::string_view)> line,
                              then<void> ended) override {
    watches.push_back({what, line, ended});
    return nullptr;
  }
  void survey(bool, then<picture>) override {}
  void strike(const fault&, then<void>) override {}
  void heal(then<void>) override {}
  void probe(const std::string&, duration, then<int>) override {}

  void pass(duration span) {
    const auto end = time + span;
    while (!timers.empty() && timers.begin()->first <= end) {
      auto next = timers.extract(timers.begin());
      time = next.key();
      next.mapped()();
    }
    time = end;
  }
  void say(int code, const std::string& body) {
    const auto done = asked.back().second;
    done(answer{code, body});
  }
};

TEST_CASE("mirror: pages, a silent master, and a version that is too old") {
  patient_world w;
  mirror m{w, {.kinds = {kind::pod}, .namespaces = {"ns"}}};
  auto pod = [](const std::string& name, int version) {
    return R"({"metadata":{"namespace":"ns","name":")" + name + R"(","uid":")" + name
           + R"(","resourceVersion":")" + std::to_string(version) + R"("}})";
  };
  std::optional<result<void>> started;
  m.start([&](const result<void>& r) { started.emplace(r); });
  SUBCASE("without the right to list, it fails at once") {
    w.say(403, R"({"reason":"Forbidden","message":"not for you"})");
    CHECK(started.value().error().message == "listing pods: not for you");
  }
  SUBCASE("with it") {
    w.say(200,
          R"({"metadata":{"resourceVersion":"5","continue":"a+b"},"items":[)" + pod("a", 4) + "]}");
    CHECK(w.asked.back().first.target == "/api/v1/namespaces/ns/pods?limit=500&continue=a%2Bb");
    w.say(200, R"({"metadata":{"resourceVersion":"5"},"items":[)" + pod("b", 5) + "]}");
    REQUIRE(started.value());
    w.watches.back().line(R"({"type":"ADDED","object":)" + pod("c", 6) + "}");
    CHECK(m.latest().of(kind::pod).size() == 3);
    CHECK(m.doubt() == "");

    w.pass(6s);
    REQUIRE(w.watches.size() == 2);
    CHECK(says(w.watches.back().what.target, "resourceVersion=6&"));
    CHECK(w.watches.back().what.master == "m2");
    CHECK(says(m.doubt(), "the watch of pods is silent"));

    for (int i = 0; i < 3; ++i) {
      w.watches.back().line(R"({"type":"ERROR","object":{"code":410,"reason":"Expired"}})");
      w.pass(1s);
    }
    w.say(200, R"({"metadata":{"resourceVersion":"9"},"items":[)" + pod("c", 6) + "]}");
    CHECK(m.latest().of(kind::pod).size() == 1);
    CHECK(m.gaps() == 1);
    CHECK(m.doubt() == "");
    CHECK(says(w.watches.back().what.target, "resourceVersion=9&"));
  }
}

} // namespace
} // namespace troupe::chaos::objects::samples
