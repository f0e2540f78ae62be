// Schedules and victims.
#include "actors/chaos/run/fitness.hpp"
#include "actors/chaos/run/victims.hpp"
#include "config/base/random.hpp"
#include "tests/unit/actors/chaos/run/fake_world.hpp"

namespace troupe::chaos::testing {
namespace {

fault_rule rule_of(const std::string& entry) {
  return parsed("needs: {majority: true}\nworkload: {applications: jobs}\nfaults: {" + entry + "}")
    .faults.at(0);
}

/// All victims that 100 draws find, or what is in the way.
std::string all_victims(const picture& now, const std::string& entry,
                        const std::string& spare = {}) {
  const auto rule = rule_of(entry);
  std::set<std::string> found;
  for (std::uint64_t draw = 0; draw < 100; ++draw) {
    const auto chosen = choose(now, rule, {.lasts = rule.lasts.least, .draw = draw}, spare);
    if (!chosen)
      return chosen.error().message;
    for (const auto& f : chosen->faults) {
      CHECK(check(f));
      auto text = f.process + (f.actor.empty() ? "" : "/" + f.actor);
      for (const auto& peer : f.peers)
        text += ">" + peer;
      found.insert(text + (chosen->remark.empty() ? "" : "!"));
    }
  }
  std::string out;
  for (const auto& one : found)
    out += (out.empty() ? "" : " ") + one;
  return out;
}

} // namespace

TEST_CASE(
  "chaos schedule: within its ranges; a longer run appends; `only` changes no other fault") {
  auto what =
    parsed("faults: [{do: cut-link, every: 1s..3s, for: 1s..2s}, {do: kill-actor, at: 2s},"
           "{do: kill-actor, at: 1s, every: 2s}]");
  auto longer = what;
  longer.lasts = 5min;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    const auto plan = *schedule_of(what, seed);
    const auto more = *schedule_of(longer, seed);
    REQUIRE(more.size() > plan.size());
    CHECK(std::equal(plan.begin(), plan.end(), more.begin()));
    CHECK(more[plan.size()].at >= what.lasts);
    CHECK(plan != *schedule_of(what, seed + 1));
    CHECK(std::ranges::is_sorted(plan, {}, &planned_fault::at));
    CHECK(std::ranges::count(plan, 1U, &planned_fault::rule) == 1);
    CHECK(std::ranges::count(plan, 2U, &planned_fault::rule) == 15);
    std::optional<duration> last;
    for (const auto& f : plan)
      if (f.rule == 0) {
        CHECK((f.lasts >= 1s && f.lasts <= 2s));
        CHECK((last ? f.at - *last >= 1s && f.at - *last <= 3s : f.at < 3s));
        last = f.at;
      }
    CHECK(*plan_of(what, {.seed = seed, .only = std::set{2U, 7U}})
          == std::vector{plan[1], plan[6]});
  }
}

TEST_CASE("chaos victims: patterns") {
  for (auto [pattern, text, is] : {std::tuple{"a/*", "a/b", true},
                                   {"a/*", "a/b/c", false},
                                   {"a/**", "a/b/c", true},
                                   {"a/**", "a", false},
                                   {"*", "a/b", false},
                                   {"**/c", "a/b/c", true},
                                   {"a/*set", "a/replicaset", true},
                                   {"a", "ab", false},
                                   {"b", "ab", false}})
    CHECK_MESSAGE(matches(pattern, text) == is, std::string{pattern}, " ", std::string{text});
}

TEST_CASE("chaos victims: roles, actors, peers and the spare") {
  const auto now = cluster_of(3, 2);
  for (auto [entry, spare, expected] :
       {std::tuple{"do: kill-process, process: leader", "", "master-1"},
        {"do: kill-process, process: follower", "", "master-2 master-3"},
        {"do: kill-process, process: node", "", "node-1 node-2"},
        {"do: kill-process, process: '*-2'", "", "master-2 node-2"},
        {"do: kill-process", "master-2", "master-1 master-3 node-1 node-2"},
        {"do: fill-disk, process: any", "", "master-1 master-2 master-3"},
        {"do: power-off, process: any", "", "node-1 node-2"},
        {"do: kill-process, process: leader", "master-1", "master-2! master-3!"},
        {"do: kill-process, process: all-masters", "master-1", "master-2! master-3!"},
        {"do: kill-actor, actor: leader/*", "", "master-1/leader/deployment"},
        {"do: kill-actor, actor: leader/*", "master-1", "master-1 hosts this run and is spared"},
        {"do: kill-actor, process: master-2", "", "master-2/hub master-2/scheduler"},
        {"do: pause-actor, process: master-2", "", "master-2/scheduler"},
        {"do: pause-actor, actor: hub", "", "no such actor can take this fault"},
        {"do: kill-actor, process: leader, actor: replica", "", "master-1/replica"},
        {"do: cut-link, process: leader, peers: masters", "", "master-1>master-2>master-3"},
        {"do: cut-link, process: master, peers: leader", "", "master-2>master-1 master-3>master-1"},
        {"do: cut-link, process: node-1, peers: [nodes, master-3]", "", "node-1>master-3>node-2"},
        {"do: cut-link, process: leader, peers: node-9", "", "master-1 has no such peer"}})
    CHECK_MESSAGE(all_victims(now, entry, spare) == std::string{expected}, std::string{entry});
}

TEST_CASE("chaos victims: what is weak already is left alone") {
  auto now = cluster_of(3, 2);
  now.processes[2].silent = now.processes[4].silent = "no link";
  now.processes[3].lacks = {fault_kind::kill_containerd};
  CHECK(has(all_victims(now, "do: kill-process, process: leader"), "no majority"));
  CHECK(has(all_victims(now, "do: kill-actor, process: leader, actor: replica"), "no majority"));
  CHECK(all_victims(now, "do: kill-actor, actor: hub") == "master-1/hub master-2/hub");
  CHECK(all_victims(now, "do: power-off, process: node-1") == "node-1 is the only sound node");
  CHECK(has(all_victims(now, "do: kill-containerd, process: node-1"), "cannot do"));
  now.leader.clear();
  CHECK(all_victims(now, "do: kill-actor, process: follower") == "no master leads");
}

TEST_CASE("chaos victims: no series of faults takes a majority or all nodes") {
  const std::vector rules{rule_of("do: freeze-process"), rule_of("do: cut-link"),
                          rule_of("do: slow-disk"), rule_of("do: power-off")};
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    random_source chance{seed};
    const auto masters = static_cast<int>(chance.between(1, 5));
    auto now = cluster_of(masters, static_cast<int>(chance.between(1, 3)));
    for (int i = 0; i < 40; ++i)
      if (auto chosen = choose(now, rules[chance.below(4)], {.lasts = 1s, .draw = chance()}, {}))
        std::ranges::find(now.processes, chosen->faults[0].process, &seen_process::name)
          ->faults.push_back(chosen->faults[0]);
    auto sound = [&](bool master) {
      return std::ranges::count_if(
        now.processes, [&](const auto& p) { return p.master == master && p.faults.empty(); });
    };
    CHECK(sound(true) == masters / 2 + 1);
    CHECK(sound(false) == 1);
  }
}

TEST_CASE("chaos victims: a hundred pod workers count as one sort, and do not change other draws") {
  auto few = cluster_of(1, 1);
  few.processes[1].actors.push_back({.path = "kubelet/work/pods/a"});
  auto many = few;
  for (int i = 0; i < 100; ++i)
    many.processes[1].actors.push_back(
      {.path = "kubelet/work/pods/" + std::string(static_cast<std::size_t>(i) + 1, 'b')});
  const auto rule = rule_of("do: kill-actor");
  int schedulers = 0;
  for (std::uint64_t draw = 0; draw < 500; ++draw) {
    const auto before = choose(few, rule, {.draw = draw}, {})->faults[0].actor;
    const auto after = choose(many, rule, {.draw = draw}, {})->faults[0].actor;
    CHECK((before == after || (has(before, "pods/") && has(after, "pods/"))));
    schedulers += after == "scheduler" ? 1 : 0;
  }
  CHECK((schedulers > 70 && schedulers < 130)); // one of five sorts
}

TEST_CASE("chaos victims: pods of the named workload that run") {
  auto pods = nlohmann::json::array({running_pod("a", "web-abc"), running_pod("b", "web-abc"),
                                     running_pod("leaving", "web-abc"),
                                     running_pod("other", "web-2-abc"), 7});
  pods[1]["status"]["containerStatuses"][0]["state"] = {{"waiting", {}}};
  pods[2]["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z";
  const auto list = nlohmann::json{{"items", pods}}.dump();
  auto found = [&](const std::string& entry, const std::vector<std::string>& of) {
    std::set<std::string> out;
    const auto rule = rule_of(entry);
    for (std::uint64_t draw = 0; draw < 30; ++draw)
      if (auto chosen = choose_pod(cluster_of(1, 1), rule, {.draw = draw}, list, of))
        out.insert(chosen->faults[0].pod);
    return out;
  };
  using names = std::set<std::string>;
  CHECK(found("do: delete-pod", {"deployment/web"}) == names{"a", "b"});
  CHECK(found("do: delete-pod", {"replicaset/web-2-abc", "pod/b"}) == names{"b", "other"});
  CHECK(found("do: delete-pod", {}) == names{"a", "b", "other"});
  CHECK(found("do: kill-container", {"deployment/web"}) == names{"a"});
  CHECK(found("do: kill-container, container: side", {}).empty());
  CHECK(!choose_pod({}, rule_of("do: delete-pod"), {}, "<html>", {}));
  const auto rolled = choose_pod({}, rule_of("do: roll-workload"), {}, list, {"pod/other"});
  CHECK(rolled.value().faults.at(0).workload == "deployment/web-2");
}

} // namespace troupe::chaos::testing
