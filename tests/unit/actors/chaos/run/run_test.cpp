// The conductor, in a fake world.
#include "actors/chaos/run/fitness.hpp"
#include "actors/chaos/run/room.hpp"
#include "actors/chaos/run/shrink.hpp"
#include "config/api/object.hpp"
#include "tests/unit/actors/chaos/run/fake_world.hpp"

namespace troupe::chaos::testing {
namespace {

const std::string four_kills = "for: 20s\nfaults: {do: kill-actor, at: 1s, every: 5s}";

/// A run with one observer, which does as the fields say.
struct rig {
  struct spy final : observer {
    explicit spy(rig& of) : r(of) {}
    void prepare(then<void> done) override {
      r.calls += "prepare ";
      if (r.prepared)
        done(*r.prepared);
    }
    std::string unrest() const override { return r.unrest; }
    void begin() override {
      r.calls += "begin ";
      if (r.at_begin)
        r.at_begin();
    }
    void see(const picture&) override { ++r.pictures; }
    void calm() override { r.calls += "calm "; }
    void judge(std::function<void()> done) override {
      r.calls += "judge ";
      if (r.judges)
        done();
    }
    void finish(std::function<void()> done) override {
      r.calls += "finish";
      CHECK(r.on->journal.so_far.verdict != verdict::running);
      done();
    }
    rig& r;
  };

  fake_world world;
  run_options options{.id = "a1"};
  std::optional<result<void>> prepared = result<void>{};
  bool judges = true;
  std::string unrest;
  std::function<void()> at_begin;

  stage* on = nullptr;
  std::unique_ptr<run> running;
  std::string calls;
  int pictures = 0;
  outcome out;

  verdict go(const std::string& text) {
    options.observe = [this](stage& s) {
      on = &s;
      observers all;
      all.push_back(std::make_unique<spy>(*this));
      return all;
    };
    int ends = 0;
    running = start_run(world, parsed(text), options, [&](const outcome& o) {
      out = o;
      ++ends;
    });
    world.run_until([&] { return ends > 0; });
    bool much_later = false;
    world.after(2min, [&] { much_later = true; });
    world.run_until([&] { return much_later; });
    CHECK(ends == 1);
    CHECK(calls.ends_with("finish"));
    CHECK(out.ended);
    return out.verdict;
  }

  void later(duration delay, const std::function<void()>& work) {
    at_begin = [=, this] { world.after(delay, work); };
  }
  duration took() const { return out.ended.value_or(instant{}) - out.began; }
  finding found(const std::string& name) const {
    const auto at = std::ranges::find(out.findings, name, &finding::invariant);
    return at == out.findings.end() ? finding{} : *at;
  }
};

} // namespace

TEST_CASE_FIXTURE(rig, "chaos run: phases in order, faults at their times, nothing left") {
  CHECK(go(four_kills) == verdict::held);
  CHECK(calls == "prepare begin calm judge finish");
  std::string phases;
  instant begun{};
  for (const auto& e : out.events) {
    phases += e.lane == lane::phase ? e.text.substr(0, e.text.find(' ')) + " " : "* ";
    begun = e.text == "faults begin" ? e.at : begun;
  }
  CHECK(phases == "check prepare faults * * * * heal settle judge clean ");
  REQUIRE(out.blows.size() == 4);
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(std::chrono::abs(out.blows[i].at - begun - 1s - 5s * static_cast<int>(i)) < 1ms);
    CHECK(out.blows[i].what == world.strikes.at(i).what);
  }
  CHECK((pictures >= 40 && pictures <= 46));
  CHECK(found("settles").is == standing::holds);
  CHECK(found("faults-done").sentence == "4 faults were done.");
  CHECK(world.namespaces.empty());
}

TEST_CASE_FIXTURE(rig, "chaos run: a trial does the same faults and ends soon after its last") {
  rig whole;
  whole.go(four_kills);
  SUBCASE("some") {
    options.only = {2};
    CHECK(go(four_kills) == verdict::held);
    CHECK(faults_done(out) == fault_numbers{2});
    CHECK(out.blows.at(0).what == whole.out.blows[1].what);
    CHECK(took() < 12s);
  }
  SUBCASE("none") {
    options.only = fault_numbers{};
    CHECK(go(four_kills) == verdict::held);
    CHECK(out.blows.empty());
  }
}

TEST_CASE_FIXTURE(rig, "chaos run: what keeps it from beginning is said with the fix") {
  auto text = four_kills;
  std::string fix;
  SUBCASE("consent") { text += "\nneeds: {majority: true}", fix = "add --majority"; }
  SUBCASE("size") { text += "\nneeds: {masters: 5}", fix = "troupe up --masters 5"; }
  SUBCASE("victim") { text = "faults: {do: cut-link, process: node-7}", fix = "no such process"; }
  SUBCASE("permission") { world.may_strike = false, fix = "role.yaml"; }
  SUBCASE("only") { options.only = {5}, fix = "there is no fault 5"; }
  SUBCASE("dead") { world.dead = true, fix = "list the processes: refused"; }
  SUBCASE("prepare fails") { prepared = failure{.message = "no image"}, fix = "no image"; }
  SUBCASE("prepare hangs") { prepared.reset(), fix = "not made within 2m"; }
  SUBCASE("no rest") { unrest = "web is not ready", fix = "within 2m: web is not ready"; }
  SUBCASE("stop") {
    prepared.reset(), fix = "stopped before";
    world.after(1s, [this] { running->stop(); });
  }
  SUBCASE("stop while the namespace is made") {
    fix = "stopped before";
    options.on_event = [this](const event& e) {
      if (e.text.starts_with("prepare"))
        running->stop();
    };
  }
  CHECK(go(text) == verdict::undecided);
  CHECK_MESSAGE(has(out.trouble, fix), out.trouble);
  CHECK(!has(calls, "begin"));
  CHECK(world.strikes.empty());
  CHECK(world.namespaces.empty());
}

TEST_CASE_FIXTURE(rig, "chaos run: a stop or a break ends the faults, heals and judges") {
  auto expected = verdict::held;
  SUBCASE("stop") {
    later(7s, [this] { on->stop(); });
  }
  SUBCASE("break") {
    expected = verdict::broken;
    later(7s, [this] { on->journal.broke("no-lost-write", world.now(), "Lost."); });
  }
  CHECK(go("for: 1h\nfaults: {do: pause-actor, at: 1s, every: 5s, for: 5m}") == expected);
  CHECK(out.stopped == (expected == verdict::held));
  CHECK(world.strikes.size() == 2);
  CHECK(world.heals == 1);
  CHECK(has(calls, "calm judge"));
  CHECK(took() < 12s);
}

TEST_CASE_FIXTURE(rig, "chaos run: a fault that no heal reaches is waited for") {
  later(2s, [this] {
    world.cluster.processes[0].silent = "frozen";
    on->stop();
  });
  go("faults: {do: freeze-process, process: leader, at: 1s, for: 1m}");
  CHECK(took() > 1min);
}

TEST_CASE_FIXTURE(rig, "chaos run: it ends whatever goes wrong late") {
  SUBCASE("unrest") {
    later(3s, [this] { unrest = "web has 2 of 4 pods"; });
    CHECK(go(four_kills) == verdict::broken);
    CHECK(has(found("settles").sentence, "web has 2 of 4 pods"));
  }
  SUBCASE("the cluster dies") {
    later(3s, [this] { world.dead = true; });
    CHECK(go(four_kills) == verdict::broken);
    CHECK(has(found("settles").sentence, "no master answers"));
    CHECK(has(found("cleans-up").sentence, "kubectl delete namespace troupe-chaos-a1"));
  }
  SUBCASE("a judge hangs") {
    judges = false;
    CHECK(go(four_kills) == verdict::undecided);
  }
  SUBCASE("the namespace stays") {
    world.deletes = false;
    CHECK(go(four_kills) == verdict::held);
    CHECK(has(found("cleans-up").sentence, "still being deleted"));
  }
}

TEST_CASE_FIXTURE(rig, "chaos run: a majority only with consent, also when pictures are late") {
  const std::string two = "faults: [{do: freeze-process, process: master-1, at: 1s, for: 3s},"
                          "{do: freeze-process, process: master-2, at: 1s, for: 9s},"
                          "{do: freeze-process, process: master-3, at: 2s}]";
  options.majority = true;
  SUBCASE("the scenario does not ask") {
    CHECK(go(two) == verdict::held);
    REQUIRE(world.strikes.size() == 2);
    CHECK(world.strikes[1].at >= world.strikes[0].at + 3s);
    CHECK(has(out.blows.at(2).skipped, "no majority"));
    CHECK(found("faults-done").is == standing::unchecked);
    CHECK(has(found("faults-done").sentence, "No freeze-process of master-3 was done"));
  }
  SUBCASE("all at once") {
    CHECK(go("needs: {majority: true}\nfaults: {do: kill-process, process: all-masters, at: 1s}")
          == verdict::held);
    REQUIRE(world.strikes.size() == 3);
    CHECK(world.strikes[2].at - world.strikes[0].at < 1ms);
    CHECK(world.strikes[0].what.majority);
    CHECK(faults_done(out) == fault_numbers{1});
  }
}

TEST_CASE_FIXTURE(rig, "chaos run: orders that fail") {
  auto fail = [this](reason why, int times) {
    world.on_strike = [=](const fault&) mutable {
      return times-- > 0 ? failure{.reason = why, .message = "no"} : result<void>{};
    };
  };
  SUBCASE("are tried again") {
    fail(reason::unavailable, 3);
    CHECK(go(four_kills) == verdict::held);
    CHECK(out.blows.size() == 4);
    CHECK(world.strikes.size() == 4);
  }
  SUBCASE("unless they may have been done") {
    fail(reason::timeout, 1);
    CHECK(go(four_kills) == verdict::held);
    CHECK(faults_done(out).size() == 4);
    CHECK(world.strikes.size() == 3);
  }
  SUBCASE("all") {
    fail(reason::conflict, 1000);
    CHECK(go(four_kills) == verdict::undecided);
    CHECK(out.trouble == "no fault was done: no");
    CHECK(out.blows.size() == 4);
    CHECK(faults_done(out).empty());
  }
  SUBCASE("for want of the permission") {
    fail(reason::forbidden, 1000);
    CHECK(go(four_kills) == verdict::undecided);
    CHECK(took() < 6s);
  }
}

TEST_CASE_FIXTURE(rig, "chaos run: pods are found and deleted through the API") {
  world.may_strike = false;
  CHECK(go("faults: {do: delete-pod, at: 1s}\nexpect: {namespace: shop, ready: deployment/web}")
        == verdict::held);
  CHECK(std::ranges::count(world.requests, "DELETE /api/v1/namespaces/shop/pods/web-abc-1") == 1);
}

TEST_CASE_FIXTURE(rig, "chaos run: only its own namespace and those of dead runs are deleted") {
  auto add = [this](const std::string& name, const std::string& id, std::optional<duration> age) {
    auto& meta = world.namespaces[name] = {
      {"name", name}, {"uid", "u"}, {"resourceVersion", "1"}, {"labels", {{room::label, id}}}};
    if (age)
      meta["annotations"][room::heartbeat] = api::format_time(world.now() - *age);
  };
  SUBCASE("others") {
    add("troupe-chaos-dead", "dead", 1h);
    add("troupe-chaos-live", "live", 2min);
    add("troupe-chaos-kept", "kept", std::nullopt);
    add("production", "dead", 1h);
    later(3min, [this] {
      const auto renewed = world.namespaces["troupe-chaos-a1"]["annotations"][room::heartbeat];
      CHECK(*api::parse_time(renewed.get<std::string>()) > world.now() - 62s);
    });
    go("for: 4m\nfaults: {do: kill-actor}");
    CHECK(world.namespaces.size() == 3);
    CHECK(!world.namespaces.contains("troupe-chaos-dead"));
  }
  SUBCASE("its name is taken") {
    add("troupe-chaos-a1", "a1", 1s);
    CHECK(go(four_kills) == verdict::undecided);
    CHECK(world.namespaces.size() == 1);
  }
  SUBCASE("keep") {
    options.keep = true;
    CHECK(go(four_kills) == verdict::held);
    CHECK(!world.namespaces.at("troupe-chaos-a1").contains("annotations"));
  }
}

} // namespace troupe::chaos::testing
