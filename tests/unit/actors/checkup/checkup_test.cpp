// From successive findings to reports; the actor; what the kubelet makes of a verdict.
#include "actors/checkup/checkup.hpp"
#include "actors/kubelet/node/status.hpp"
#include "config/base/random.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <set>

namespace troupe::checkup {
namespace {

using lines = std::vector<std::string>;

const finding slow{severity::degraded, "Slow", "it is slow", "wait"};
const finding dead{severity::unfit, "Dead", "it is dead", "start it"};
const finding fixed{severity::repaired, "Rule", "a rule was gone", "added it"};

TEST_CASE("ledger: a finding is told when it begins and when it ends, a repair each time") {
  ledger l;
  CHECK(note(l, "a", {slow, slow}, {}) == lines{"problem: Slow: it is slow; fix: wait"});
  CHECK(note(l, "a", {slow}, {}).empty());
  CHECK(note(l, "b", {fixed, dead}, {}).size() == 2);
  CHECK(
    verdict_of(l)
    == verdict{true, true, "Dead", "Dead: it is dead; fix: start it\nSlow: it is slow; fix: wait"});
  CHECK(
    note(l, "b", {fixed}, {})
    == lines{"resolved: Dead: it is dead", "repair: Rule: a rule was gone; repaired: added it"});
  CHECK(l.repairs == 2);
  CHECK(l.events.back().count == 2);
  CHECK_FALSE(verdict_of(l).unfit);
}

TEST_CASE("ledger: texts from outside stay within their line and their bounds") {
  ledger l;
  findings many{{severity::degraded, "a\"} b", "x\ny\xff" + std::string(5000, 'z'), "\x1b[2J"}};
  for (int i = 0; i < 1000; ++i)
    many.push_back({severity::degraded, "Many", std::to_string(i), ""});
  many.push_back(dead);
  note(l, "a", many, {});
  CHECK(l.open.size() == most_findings + 1);
  CHECK(l.open[0].what == dead);
  CHECK(l.open[1].what.reason == "ab");
  CHECK(std::ranges::count(verdict_of(l).message, '\n') == 8);
  CHECK(event_object(l.events[1], {"n"}).value("message", "").size() <= 1024);
  CHECK(as_json(l).dump().find("\\\\u001b") != std::string::npos);
}

TEST_CASE("ledger: whatever checks return, the log's lines add up to what is open") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    random_source random{seed};
    ledger l;
    std::map<std::string, std::set<std::string>> expected;
    std::ptrdiff_t balance = 0;
    for (int round = 0; round < 200; ++round) {
      const auto check = std::to_string(random.below(3));
      findings found;
      expected[check].clear();
      for (auto n = random.below(4); n > 0; --n) {
        const auto cause = random.below(round % 2 == 0 ? 4 : 500);
        found.push_back(
          {cause % 2 == 0 ? severity::unfit : severity::degraded, "R", std::to_string(cause), ""});
        expected[check].insert(found.back().found);
      }
      for (const auto& line : note(l, check, found, {}))
        balance += line.starts_with("problem") ? 1 : -1;
      auto open = expected;
      for (const auto& one : l.open)
        REQUIRE(open[one.check].erase(one.what.found) == 1);
      REQUIRE(open["0"].size() + open["1"].size() + open["2"].size() == 0);
      REQUIRE(balance == std::ssize(l.open));
      REQUIRE(l.events.size() <= most_events);
    }
  }
}

TEST_CASE("kubelet: Ready does not turn while a restarted node waits for its first verdict") {
  kubelet::node_reading r;
  r.health.runtime_ready = r.health.network_ready = true;
  auto after = [&](const nlohmann::json& before, const kubelet::machine_verdict& v) {
    r.checked = v;
    return kubelet::node_status({.name = "n"}, r, before, {});
  };
  CHECK_FALSE(kubelet::says_ready(after(nullptr, {})));
  const auto well = after(nullptr, {true, false, false, "NoProblemFound", ""});
  CHECK(kubelet::says_ready(well));
  CHECK(kubelet::says_ready(after(well, {})));
  CHECK(kubelet::says_ready(after(well, {true, true, false, "Slow", "Slow: x"})));
  const auto unfit = after(well, {true, true, true, "Dead",
                                  "Dead: it is dead; fix: start it\nSlow: it is slow; fix: wait"});
  CHECK_FALSE(kubelet::says_ready(unfit));
  CHECK(findings_in({{"status", unfit}}, machine_condition) == findings{dead, slow});
  const auto restarted = after(unfit, {});
  CHECK_FALSE(kubelet::says_ready(restarted));
  CHECK(findings_in({{"status", restarted}}, machine_condition) == findings{dead, slow});
}

TEST_CASE("checkup: a check that throws is a finding, and what it found before stays") {
  deterministic actors;
  int round = 0;
  std::vector<verdict> told;
  examiner it;
  auto look = [&]() -> findings {
    if (++round == 2)
      throw std::runtime_error{"no luck"};
    return round == 1 ? findings{dead} : findings{};
  };
  auto child = it.child({.all = {{"moody", look}},
                         .name = "n",
                         .changed = [&](const verdict& v) { told.push_back(v); },
                         .threads = actors.world.make_pool(actors.process)});
  const auto actor = child.spawn(actors.at("checkup"));
  actors.advance(45s);
  REQUIRE(told.size() == 3);
  CHECK(told[1].unfit);
  CHECK(told[1].message.find("CheckFailed: the check moody failed: no luck") != std::string::npos);
  CHECK_FALSE(told[2].wrong);
  const auto known = it.now();
  CHECK(next_unsent(known) == &known.events.front()); // there is no API
}

} // namespace
} // namespace troupe::checkup
