// Restarts with and without their faults; processes that leak, and that only seem to.
#include "actors/chaos/observers/processes/deaths.hpp"
#include "actors/chaos/observers/processes/leaks.hpp"
#include "tests/unit/actors/chaos/observers/toy_run.hpp"

namespace troupe::chaos::processes {
namespace {

using enum fault_kind;
constexpr instant noon{1000h};
constexpr const char* killed = "the actor has ended: kill";
constexpr std::uint64_t mb = 1U << 20U;

picture one_master(std::uint64_t life, std::vector<seen_actor> actors = {}) {
  actors.push_back({.path = "replica", .vital = true});
  return {"m", 1, {{.name = "m", .master = true, .life = life, .actors = std::move(actors)}}};
}

blow ago(duration span, fault_kind kind, std::string actor = {}, duration lasts = {}) {
  static std::uint32_t numbers = 0;
  return {++numbers,
          noon - span,
          {.kind = kind, .process = "m", .actor = std::move(actor), .lasts = lasts}};
}

TEST_CASE("chaos processes: which faults explain which restart") {
  struct row {
    const char* story;
    std::vector<blow> blows;
    picture after;
    bool explained;
  };
  auto actor = [](const char* path, const char* why) { return one_master(1, {{path, 1, why}}); };
  auto many = [](std::size_t count) { return std::vector(count, ago(20s, kill_actor, "hub")); };
  auto elsewhere = ago(1s, kill_process), skipped = elsewhere;
  elsewhere.what.process = "other";
  skipped.skipped = "no majority";
  const std::vector<row> rows = {
    {"a kill", {ago(1s, kill_process)}, one_master(2), true},
    {"a failed sync", {ago(1s, fail_sync)}, one_master(2), true},
    {"a vital actor", {ago(1s, kill_actor, "replica")}, one_master(2), true},
    {"the root gives up", many(11), one_master(2), true},
    {"it bears ten", many(10), one_master(2), false},
    {"no fault", {}, one_master(2), false},
    {"a kill long ago", {ago(1min, kill_process)}, one_master(2), false},
    {"a kill of another", {elsewhere}, one_master(2), false},
    {"a kill that was not done", {skipped}, one_master(2), false},
    {"a full disk", {ago(1s, fill_disk, "", 5s)}, one_master(2), false},
    {"an ordinary actor ends no process", {ago(1s, kill_actor, "hub")}, one_master(2), false},
    {"the victim", {ago(1s, kill_actor, "hub")}, actor("hub", killed), true},
    {"a pause is no kill", {ago(1s, pause_actor, "hub", 3s)}, actor("hub", "it threw"), false},
    {"a kill waits for a pause",
     {ago(1min, pause_actor, "hub", 1min), ago(50s, kill_actor, "hub")},
     actor("hub", killed),
     true},
    {"rest for one", {ago(1s, kill_actor, "work/manager")}, actor("work/pods", "it ended"), true},
    {"a sibling crashes",
     {ago(1s, kill_actor, "work/manager")},
     actor("work/pods", "it threw"),
     false},
    {"a supervisor gives up",
     {ago(1s, kill_actor, "api/front")},
     actor("api", "gave up: 11"),
     true},
    {"a name that begins alike", {ago(1s, kill_actor, "api")}, actor("apis/a", killed), false},
    {"an actor crashes in a new life", {ago(1s, kill_process)}, actor("hub", "it threw"), false},
  };
  for (const auto& r : rows) {
    INFO(r.story);
    deaths judge;
    CHECK(judge.see(one_master(1), noon - 2s).empty());
    const auto found = judge.see(r.after, noon);
    REQUIRE(found.size() == 1);
    CHECK(judge.explain(found[0], r.blows) == r.explained);
  }
}

TEST_CASE("chaos processes: one kill explains one new life") {
  deaths judge;
  const std::vector blows{ago(0s, kill_process)};
  judge.see(one_master(1), noon);
  CHECK(judge.explain(judge.see(one_master(2), noon + 1s).at(0), blows));
  CHECK_FALSE(judge.explain(judge.see(one_master(3), noon + 2s).at(0), blows));
}

TEST_CASE("chaos processes: actors that come, go or count anew have not restarted") {
  deaths judge;
  auto time = noon;
  auto restarts = [&](const picture& p) { return judge.see(p, time += 1s).size(); };
  CHECK(restarts(one_master(1, {{"leader", 2}, {"leader", 2}, {"leader/a", 3}})) == 0);
  CHECK(restarts(one_master(1, {{"leader", 2}})) == 0);
  CHECK(restarts({"", 0, {{.name = "m", .silent = "frozen"}}}) == 0);
  CHECK(restarts(one_master(1, {{"leader", 0}, {"leader", 2}, {"leader/a", 3}, {"pods/x"}})) == 0);
  CHECK(restarts(one_master(1, {{"leader/a", 0}})) == 0);
  CHECK(restarts(one_master(1, {{"leader/a", 1}})) == 1);
  time += 1h;
  CHECK(restarts(one_master(1)) == 0);
  CHECK(judge.size() == 1);
}

/// What the judge says of a master that `change` makes out of a sound one, with noise by the seed.
std::string leak_of(duration lasts, std::uint64_t seed,
                    const std::function<void(picture&, seen_process&, duration)>& change) {
  random_source random{seed};
  leaks judge;
  picture now;
  for (duration at = 0s; at < lasts; at += 500ms) {
    now = {"other",
           1,
           {{.name = "m",
             .master = true,
             .life = 1,
             .memory = (60 + random.below(30)) * mb,
             .descriptors = static_cast<std::uint32_t>(50 + random.below(10)),
             .threads = static_cast<std::uint32_t>(20 + random.below(3))}}};
    change(now, now.processes[0], at);
    if (auto found = judge.see(now, at))
      return found->sentence;
  }
  CHECK(judge.size() <= 400);
  const auto found = judge.close(now);
  return found ? found->sentence : "";
}

TEST_CASE("chaos processes: what is a leak") {
  struct row {
    const char* story;
    duration lasts;
    std::function<void(picture&, seen_process&, duration)> change;
    std::string says;
  };
  auto each = [](duration at, duration span) { return static_cast<std::uint32_t>(at / span); };
  const std::vector<row> rows = {
    {"noise", 1h, [](auto&, auto&, auto) {}, ""},
    {"a descriptor for each fault", 3min,
     [&](auto&, auto& p, auto at) { p.descriptors += each(at, 6s); }, "keeps descriptors"},
    {"a thread for each fault", 2min, [&](auto&, auto& p, auto at) { p.threads += each(at, 8s); },
     "keeps threads"},
    {"in a life that has ended", 3min,
     [&](auto&, auto& p, auto at) {
       p.life += each(at, 170s);
       p.threads += each(at, 8s);
     },
     "keeps threads"},
    {"memory, slowly", 1h, [&](auto&, auto& p, auto at) { p.memory += each(at, 15s) * mb; },
     "A steady rise"},
    {"memory, fast", 30s, [&](auto&, auto& p, auto at) { p.memory += each(at, 20ms) * mb; },
     "keeps memory"},
    {"caches fill", 1h,
     [&](auto&, auto& p, auto at) { p.memory += std::min(each(at, 3s), 200U) * mb; }, ""},
    {"a pool fills", 3min,
     [&](auto&, auto& p, auto at) { p.threads += std::min(each(at, 2s), 40U); }, ""},
    {"clients open more and more connections", 3min,
     [&](auto&, auto& p, auto at) { p.descriptors += p.clients = each(at, 500ms); }, ""},
    {"it keeps connections that clients have closed", 3min,
     [&](auto&, auto& p, auto at) {
       p.clients = 20;
       p.descriptors += 20 + each(at, 6s);
     },
     "keeps descriptors"},
    {"two steps and some noise", 3min,
     [&](auto&, auto& p, auto at) {
       p.descriptors += 10 * std::min(each(at, 40s), 2U) + each(at, 1min);
     },
     ""},
    {"it becomes the leader", 3min,
     [&](auto& all, auto& p, auto at) {
       all.leader = at > 1min ? "m" : "other";
       p.threads += at > 1min ? 200 : 0;
     },
     ""},
    {"each life is larger", 3min,
     [&](auto&, auto& p, auto at) {
       p.life += each(at, 30s);
       p.descriptors += 100 * each(at, 30s);
     },
     ""},
    {"a node gets pods", 3min,
     [&](auto&, auto& p, auto at) {
       p.master = false;
       p.actors.resize(each(at, 2s));
       p.descriptors += 2 * each(at, 2s);
     },
     ""},
    {"it is given back at the end", 3min,
     [&](auto&, auto& p, auto at) { p.threads += at < 179s ? each(at, 8s) : 0; }, ""},
  };
  for (const auto& r : rows) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      const auto said = leak_of(r.lasts, seed, r.change);
      INFO(r.story, ", seed ", seed, ": ", said);
      CHECK(said.empty() == r.says.empty());
      CHECK(said.find(r.says) != std::string::npos);
    }
  }
}

TEST_CASE("chaos processes: the time line, the unrest and the findings") {
  toy_run r{1};
  auto& shown = r.cluster.shown;
  shown = one_master(1);
  shown.processes.push_back({.name = "long-dead", .silent = "no link"});
  r.begin(add_process_observers);
  r.pass(1s);
  CHECK(r.unrest().empty());
  r.book.so_far.blows.push_back({1, r.cluster.now(), {kill_process, "m"}});
  shown.processes[0].silent = "refused";
  r.pass(1s);
  CHECK(r.unrest() == "m is silent: refused");
  shown = one_master(2);
  shown.leader = "";
  r.pass(1s);
  CHECK(r.unrest() == "no master leads");
  shown.leader = "m";
  shown.term = 2;
  shown.processes[0].faults = {{.kind = fill_disk, .process = "m"}};
  r.pass(1s);
  CHECK(r.unrest() == "a fault is in force: fill the disk of m");
  CHECK(r.book.first_broken() == nullptr);
  shown.processes = one_master(2, {{"hub", 1, "it threw"}}).processes;
  CHECK(r.end().empty());
  r.expect("no-stray-death", standing::broken, "m/hub died between 5s and 5.5s");
  r.expect("no-leak", standing::unchecked, "do not tell");
  std::string line;
  for (const auto& e : r.book.so_far.events)
    line += e.text + "; ";
  CHECK(line
        == "m leads in term 1; m is started again; m leads in term 2; "
           "m/hub is started again: it threw; no-stray-death is broken; ");
  r.cluster.pass(6s);
  CHECK(r.unrest() == "no master tells of the processes");
}

} // namespace
} // namespace troupe::chaos::processes
