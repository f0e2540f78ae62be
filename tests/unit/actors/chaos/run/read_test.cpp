#include "actors/chaos/run/fitness.hpp"
#include "actors/chaos/run/victims.hpp"
#include "tests/unit/actors/chaos/run/fake_world.hpp"

namespace troupe::chaos::testing {

TEST_CASE("chaos read: every key reaches its field") {
  const auto text = R"(
name: shop
about: All of it.
for: 2m
needs: {masters: 3, nodes: 2, majority: true}
workload:
  clients: 5
  pace: 10ms
  applications: [statefulset, jobs]
  replicas: 7
  changeEvery: never
  image: hello:1
  manifests:
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {port: "80"}, immutable: yes}
    - more.yaml
faults:
  - {do: slow-link, process: leader, peers: [masters, node-*], ways: in, by: 1s, every: 3s..8s, for: 1s .. 2s}
  - {do: drop-messages, actor: "**/api", type: client.informed, percent: 5, at: 4s}
  - {do: kill-container, pods: sts/db, container: main}
expect:
  namespace: prod
  ready: Deployments.apps/web
  probes: [service/web, {url: "http://a/b", every: 1s, deadline: 2s, budget: 50%, longestOutage: 3s}]
  settleWithin: 1m
  writeWithin: 5s
)";
  const auto read =
    read_scenario(text, "a.yaml", [](const std::string& name) -> result<std::string> {
      CHECK(name == "more.yaml");
      return std::string{
        "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: A, metadata: {name: b}}]}\n"
        "---\n{apiVersion: v1, kind: B, metadata: {name: c}}"};
    });
  REQUIRE_MESSAGE(read, (read ? "" : read.error().message));
  CHECK(std::tuple{read->name, read->about, read->lasts, read->least_masters, read->least_nodes,
                   read->majority}
        == std::tuple{"shop", "All of it.", 2min, 3U, 2U, true});
  CHECK(
    read->workload
    == workload{5,
                10ms,
                {application::stateful_set, application::jobs},
                7,
                0s,
                "hello:1",
                {R"({"apiVersion":"v1","data":{"port":"80"},"immutable":true,"kind":"ConfigMap",)"
                 R"("metadata":{"name":"a"}})",
                 R"({"apiVersion":"v1","kind":"A","metadata":{"name":"b"}})",
                 R"({"apiVersion":"v1","kind":"B","metadata":{"name":"c"}})"}});
  REQUIRE(read->faults.size() == 3);
  CHECK(read->faults[0]
        == fault_rule{.like = {.kind = fault_kind::slow_link,
                               .process = {},
                               .peers = {"masters", "node-*"},
                               .ways = direction::in,
                               .by = 1s},
                      .process = "leader",
                      .every = {3s, 8s},
                      .lasts = {1s, 2s}});
  CHECK(read->faults[1]
        == fault_rule{.like = {.kind = fault_kind::drop_messages,
                               .process = {},
                               .message_type = "client.informed",
                               .percent = 5},
                      .process = "any",
                      .actor = "**/api",
                      .at = 4s,
                      .lasts = {3s, 3s}});
  CHECK(
    read->faults[2]
    == fault_rule{.like = {.kind = fault_kind::kill_container, .process = {}, .container = "main"},
                  .pods = "statefulset/db",
                  .every = {3s, 8s}});
  CHECK(read->expect
        == expectations{"prod",
                        {"deployment/web"},
                        {{.url = "service/web"}, {"http://a/b", 1s, 2s, 0.5, 3s}},
                        1min,
                        5s});
}

TEST_CASE("chaos read: a mistake gets its line and the fix") {
  const std::string good = "faults: [{do: kill-actor}]\n";
  const std::string list = "faults:\n  - do: kill-actor\n  - ";
  std::string bomb = "a0: &a0 [x, x, x, x, x, x, x, x]\n";
  for (int i = 1; i < 9; ++i) {
    const auto before = "*a" + std::to_string(i - 1) + ", ";
    const auto name = "a" + std::to_string(i);
    bomb += name + ": &" + name + " [" + before + before + before + before + before + "x]\n";
  }
  const std::vector<std::tuple<std::string, int, std::string>> table{
    {"", 1, "is empty"},
    {"just words", 1, "must be a map"},
    {"name: a", 1, "add some"},
    {good + "fault: 1", 2, "did you mean `faults`?"},
    {good + "zebra: 1", 2, "choose one of faults, name"},
    {good + "for: 1s\nfor: 2s", 3, "stands in line 2 already"},
    {good + "for: 30", 2, "with its unit"},
    {good + "for:\nname: a", 2, "is empty"},
    {good + "for: [1s]", 2, "is a list"},
    {good + "name: Big", 2, "lower-case"},
    {good + "about: \"a\\e[2J\"", 2, "control characters"},
    {good + "needs: {majority: maybe}", 2, "true, false"},
    {good + "workload:\n  clients: 65", 3, "from 0 to 64"},
    {good + "workload:\n  applications:\n  - jobs\n  - deployments", 5, "`deployment`?"},
    {good + "workload: {applications: [jobs, jobs]}", 2, "in the list already"},
    {good + "workload: {manifests: a.yaml}", 2, "cannot be read from here"},
    {good + "workload: {manifests: {kind: Pod}}", 2, "metadata.name"},
    {good + "expect: {writeWithin: 1s}", 2, "clients: 2"},
    {good + "expect: {ready: web}", 2, "deployment/NAME"},
    {good + "expect: {probes: localhost}", 2, "http://HOST"},
    {good + "expect: {probes: {url: service/a, budget: 0.5}}", 2, "0% to 100%"},
    {good + "expect: {settle_within: 1m}", 2, "`settleWithin`?"},
    {good + "---\nkind: Pod", 3, "under `manifests`"},
    {good + "needs: {masters: 3\nfor: 1s", 3, "brackets"},
    {list + "process: leader", 3, "`do: kill-process`"},
    {list + "do: kill-proces", 3, "`kill-process`?"},
    {list + "do: kill-actor\n    actor: **", 4, "in quotes"},
    {list + "do: kill-actor\n    for: 1s", 4, "takes no `for`"},
    {list + "{do: kill-actor, actor: leader/job, process: node}", 3, "only the leader"},
    {list + "{do: kill-process, process: leeder}", 3, "`leader`?"},
    {list + "{do: kill-process, process: all-masters}", 3, "`majority: true`"},
    {list + "{do: fill-disk, process: node}", 3, "masters only"},
    {list + "{do: power-off, process: leader}", 3, "nodes only"},
    {list + "{do: cut-link, process: leader, peers: leader}", 3, "no link to itself"},
    {list + "{do: cut-link, for: 6m}", 3, "1ms to 5m"},
    {list + "{do: cut-link, for: 0s..1s}", 3, "1ms to 5m"},
    {list + "{do: cut-link, every: 8s..3s}", 3, "write 3s..8s"},
    {list + "{do: cut-link, every: 1ms}", 3, "from 50ms"},
    {list + "{do: cut-link, at: 30s}", 3, "earlier `at`"},
    {list + "{do: jump-clock, by: 0s}", 3, "-30s"},
    {list + "{do: lossy-link, percent: 0}", 3, "from 1 to 100"},
    {list + "do: delete-pod", 3, "no pods to strike"},
    {"for: 7d\n" + list + "{do: cut-link, every: 50ms}", 2, "longer `every`"},
    {bomb, 1, "aliases that multiply"},
    {"a: &a [*a]", 1, "nested deeper"},
    {std::string(2'000'000, ' '), 1, "1 MiB"}};
  for (const auto& [text, line, fix] : table) {
    const auto read = read_scenario(text, "dir/a.yaml");
    REQUIRE_MESSAGE(!read, text);
    const auto& said = read.error().message;
    CAPTURE(said);
    CHECK(said.starts_with("dir/a.yaml:" + std::to_string(line) + ": "));
    CHECK(has(said, fix));
  }
}

TEST_CASE(
  "chaos read: the built-in scenarios are short, use every kind, and give each rule a turn") {
  std::set<fault_kind> all;
  REQUIRE(built_ins().size() >= 18);
  for (const auto& one : built_ins()) {
    const auto read = read_scenario(one.text, std::string{one.name} + ".yaml");
    REQUIRE_MESSAGE(read, (read ? "" : read.error().message));
    CAPTURE(read->name);
    CHECK(read->name == one.name);
    CHECK(read->about.ends_with('.'));
    CHECK((read->lasts >= 15s && read->lasts <= 30s));
    CHECK(unfit(cluster_of(3, 2), *read, {}) == "");
    std::set<fault_kind> own;
    for (const auto& rule : read->faults) {
      CHECK(rule.at.value_or(rule.every.most) <= read->lasts);
      CHECK(rule.every.least > 0s); // so that a longer run has more
      CHECK(check(unaimed(rule, {.lasts = rule.lasts.least})));
      own.insert(rule.like.kind);
    }
    CHECK((one.name != "mixed" || own.size() == fault_kinds().size()));
    if (one.name != "mixed")
      all.merge(own);
  }
  CHECK(all.size() == fault_kinds().size());
}

TEST_CASE("chaos read: the short form gives an application time to recover") {
  const auto made = scenario_of({.kill = {"pods", "nodes", "actors", "containers", "masters"},
                                 .probes = {"service/web"},
                                 .expect = {"deploy/web"},
                                 .ns = "shop"});
  REQUIRE(made);
  CHECK(made->expect == expectations{"shop", {"deployment/web"}, {{.url = "service/web"}}});
  CHECK(std::tuple{made->lasts, made->workload.clients, made->least_masters, made->least_nodes}
        == std::tuple{60s, 2U, 3U, 2U});
  std::set<std::size_t> rules;
  duration whole_at = 0s;
  const auto plan = schedule_of(*made, 3);
  for (const auto& f : *plan) {
    rules.insert(f.rule);
    if (facts_of(made->faults[f.rule].like.kind).strikes >= target::node) {
      CHECK(f.at >= whole_at);
      whole_at = f.at + f.lasts + 15s;
    }
  }
  CHECK(rules.size() == made->faults.size());

  for (const auto& [wishes, option] : std::vector<std::pair<short_form, std::string>>{
         {{}, "--kill"},
         {{.kill = {"disks"}}, "--kill"},
         {{.kill = {"pods"}, .expect = {"svc/web"}}, "--expect deployment/web"},
         {{.kill = {"actors"}, .probes = {"ftp://a"}}, "--probe"},
         {{.kill = {"actors"}, .expect = {"deployment/../a"}}, "--expect"},
         {{.kill = {"actors"}, .ns = "a/b"}, "--namespace"}})
    CHECK(has(scenario_of(wishes).error().message, option));
}

} // namespace troupe::chaos::testing
