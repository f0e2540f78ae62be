// The observers of the data, whole, on a cluster that is unreliable and on one that lies.
#include "tests/unit/actors/chaos/observers/toy_run.hpp"

namespace troupe::chaos {
namespace {

constexpr std::array data_invariants{"no-lost-write", "linearizable", "watches", "writes-go-on"};

outcome stormy_run(std::uint64_t seed) {
  toy_run r{seed};
  r.what.expect.write_within = 5s;
  r.cluster.shown.processes = {{.name = "m1", .master = true}};
  r.begin(add_data_observers);
  r.pass(3s);
  r.cluster.frozen["m1"] = r.cluster.now() + 25s;
  r.pass(4s);
  r.book.so_far.blows.push_back({1, r.cluster.now(), {fault_kind::kill_process, "m1"}});
  r.cluster.down = true;
  r.pass(1s);
  r.cluster.down = false;
  r.pass(22s);
  CHECK(r.end().empty());
  for (const auto* name : data_invariants)
    r.expect(name, standing::holds);
  r.expect("writes-go-on", standing::holds, "After 1 fault on masters the next write took 1");
  CHECK(r.cluster.size() < 200);
  CHECK(r.book.so_far.requests.at(0).name == "writes");
  return r.book.so_far;
}

TEST_CASE("chaos data: late, lost and refused requests and a frozen master raise no alarm") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    INFO("seed ", seed);
    stormy_run(seed);
  }
}

TEST_CASE("chaos data: the same seed gives the same outcome") {
  CHECK((stormy_run(9) == stormy_run(9)));
}

TEST_CASE("chaos data: each lie breaks its invariant, while the run goes on") {
  const std::vector<std::tuple<lie, const char*, const char*>> rows = {
    {lie::forgets, "no-lost-write", "lacks it"},
    {lie::does_refused, "no-lost-write", ""},
    {lie::stale_read, "linearizable", "No order explains"},
    {lie::blind_swap, "linearizable", "No order explains"},
    {lie::skips_event, "watches", "The watch at m1"},
    {lie::repeats_event, "watches", "already"},
  };
  for (const auto& [how, invariant, words] : rows) {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      INFO("lie ", static_cast<int>(how), ", seed ", seed);
      toy_run r{seed};
      r.begin(add_data_observers);
      r.pass(1s);
      r.cluster.lies = how;
      for (int i = 0;
           i < 15
           && std::ranges::count(r.book.so_far.findings, invariant, &finding::invariant) == 0;
           ++i)
        r.pass(1s);
      r.expect(invariant, standing::broken, words);
    }
  }
}

TEST_CASE("chaos data: a silent watch is broken only if its master answers") {
  toy_run r{1};
  r.begin(add_data_observers);
  r.pass(1s);
  const bool frozen = [] {
    SUBCASE("frozen") return true;
    SUBCASE("stalled") {}
    return false;
  }();
  if (frozen)
    r.cluster.frozen["m3"] = r.cluster.now() + 1h;
  r.cluster.lies = lie::stalls_watch;
  r.pass(2s);
  r.end();
  r.expect("watches", frozen ? standing::unchecked : standing::broken, "The watch at m3");
  r.expect("no-lost-write", standing::holds);
}

TEST_CASE("chaos data: a cluster that stays dead is judged, and nothing is said to hold unseen") {
  toy_run r{1};
  r.what.expect.write_within = 2s;
  r.begin(add_data_observers);
  r.pass(1s);
  r.cluster.down = true;
  r.pass(3s);
  r.expect("writes-go-on", standing::broken, "503 no leader");
  CHECK(r.end().starts_with("no write is acknowledged"));
  r.expect("no-lost-write", standing::unchecked, "503 no leader");
  r.expect("watches", standing::unchecked, "could not be compared");
}

} // namespace
} // namespace troupe::chaos
