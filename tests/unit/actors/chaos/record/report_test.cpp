#include "actors/chaos/model/journal.hpp"
#include "actors/chaos/report/report.hpp"
#include "config/base/printable.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace troupe::chaos {
namespace {

const instant noon{1'800'014'400s};

void add_blow(journal& to, duration at, fault what, std::string skipped = {}) {
  if (skipped.empty())
    to.note({.lane = lane::fault, .at = noon + at, .lasts = what.lasts, .text = describe(what)});
  to.so_far.blows.push_back({static_cast<std::uint32_t>(to.so_far.blows.size() + 1), noon + at,
                             std::move(what), std::move(skipped)});
}

journal short_run() {
  journal out;
  out.so_far = {.id = "a1",
                .scenario = "mixed",
                .seed = 7,
                .began = noon,
                .ended = noon + 62s,
                .verdict = verdict::held,
                .repeat = "troupe chaos run mixed --seed 7",
                .console = "https://127.0.0.1:6443/console"};
  add_blow(out, 1s, {.kind = fault_kind::cut_link, .process = "master-1", .lasts = 30s});
  for (auto at : {2s, 3s, 4s, 5s, 20s})
    add_blow(out, at, {.process = "node-1", .actor = "pods"});
  add_blow(out, 6s, {.kind = fault_kind::kill_process, .process = "m"}, "it would take a majority");
  out.unchecked("probes", "Pods have no network.");
  out.held("no-lost-write", "All 812 writes are there.");
  return out;
}

std::size_t occurrences(std::string_view text, std::string_view part) {
  std::size_t n = 0;
  for (auto at = text.find(part); at != std::string_view::npos; at = text.find(part, at + 1))
    ++n;
  return n;
}

TEST_CASE("a run that held is told in a few lines") {
  CHECK(text_report(short_run().so_far)
        == R"(Held: 1 invariant held in the scenario mixed; 1 went unchecked.
The run took 1m2s and did 6 faults: 5 kill-actor, 1 cut-link.
It skipped 1 fault: it would take a majority.
  holds      no-lost-write: All 812 writes are there.
  unchecked  probes: Pods have no network.
Seed: 7
)");
}

TEST_CASE("a broken run leads with its first break, and ends with the way back to it") {
  auto run = short_run();
  run.broke("settles", noon + 60s, "Not at rest.");
  run.broke("no-lost-write", noon + 7050ms, "A write is gone.", "configmap/a/b");
  run.so_far.verdict = verdict::broken;
  const auto text = text_report(run.so_far);
  CHECK(text.starts_with(R"(Broken: no-lost-write and 1 more did not hold in the scenario mixed.

no-lost-write broke at 0:07.0 (configmap/a/b):
  A write is gone.
The faults just before it:
  0:01.0  cut the links between master-1 and all others for 30s (fault 1)
  0:03.0  kill the actor node-1/pods (fault 3)
  0:04.0  kill the actor node-1/pods (fault 4)
  0:05.0  kill the actor node-1/pods (fault 5)

settles broke at 1:00.0:
)"));
  CHECK(text.ends_with(R"(Seed:    7
Repeat:  troupe chaos run mixed --seed 7
Console: https://127.0.0.1:6443/console/chaos/a1?at=7.050
)"));
  const auto tree = nlohmann::json::parse(json_report(run.so_far));
  CHECK(tree["began"] == "2027-01-15T12:00:00.000Z");
  CHECK(tree["invariants"][0]["at"] == 7.05);
  CHECK(tree["faults"][6]["skipped"] == "it would take a majority");
  const auto junit = junit_report(run.so_far);
  CHECK(occurrences(junit, R"(tests="4" failures="2" errors="0" skipped="1")") == 2);
  CHECK(occurrences(junit, "<failure ") == 2);
}

TEST_CASE("a run without a verdict is an error in JUnit, and says why") {
  const outcome o{
    .id = "a", .scenario = "s", .verdict = verdict::undecided, .trouble = "it needs 3 masters"};
  CHECK(occurrences(junit_report(o), R"(<error message="it needs 3 masters">)") == 1);
  CHECK(occurrences(text_report(o), "it needs 3 masters") == 1);
  CHECK(occurrences(html_report(o), "it needs 3 masters") == 1);
}

TEST_CASE("no bytes in a text change the structure of a report") {
  auto with_text = [](const std::string& text) {
    auto run = short_run();
    add_blow(run, 8s, {.process = text, .actor = text});
    add_blow(run, 8s, {.process = text}, text);
    run.count(text, noon + 1s, false);
    run.broke(text, noon + 9s, text, text);
    auto& o = run.so_far;
    o.id = o.scenario = o.trouble = o.repeat = text;
    o.console += text;
    return o;
  };
  const std::array<std::string, 12> bits{"<script>", "]]>",     "\"",       "'",
                                         "&",        "\nSeed:", "\x1b[2J",  {'\0'},
                                         "\xff",     "\xc3",    "\xc2\x9b", "\xef\xbf\xbe"};
  const auto plain = with_text("x");
  random_source random{1};
  for (int round = 0; round < 100; ++round) {
    std::string text;
    while (text.empty() || random.chance(4, 5))
      text += bits.at(random.below(bits.size()));
    const auto o = with_text(text);
    for (auto* report : {html_report, junit_report}) {
      const auto made = report(o);
      CHECK(is_printable(made));
      CHECK(occurrences(made, "\xef\xbf\xbe") == 0);
      for (const auto* sign : {"<", ">", "\"", "'"})
        CHECK(occurrences(made, sign) == occurrences(report(plain), sign));
    }
    CHECK(is_printable(text_report(o)));
    CHECK(occurrences(text_report(o), "\nSeed:") == 1);
    CHECK(is_printable(json_report(o)));
    CHECK(nlohmann::json::accept(json_report(o)));
    const auto line = progress_line(o, {.text = text});
    CHECK(printable_line(line) == line);
  }
}

TEST_CASE("the page of an hour's run has each minute or two, and stays small") {
  auto run = short_run();
  run.so_far.ended = noon + 1h;
  for (duration at{}; at < 1h; at += 500ms) {
    run.note({.lane = lane::restart, .at = noon + at, .text = "node-1/pods is started again"});
    run.count("writes", noon + at, at != 30min);
  }
  const auto page = html_report(run.so_far);
  CHECK(occurrences(page, "<details>") == 30);
  CHECK(occurrences(page, R"(class="failed")") == 2); // in the whole, and in its slice
  CHECK(page.size() < 3U << 20);
}

} // namespace
} // namespace troupe::chaos
