// The scenarios of `troupe chaos` on simulated clusters. The command line is `usage`.
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/report/report.hpp"
#include "actors/chaos/run/read.hpp"
#include "actors/chaos/run/shrink.hpp"
#include "config/base/encoding.hpp"
#include "tests/simulation/chaos/planted.hpp"
#include "tests/simulation/chaos/trial.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <ranges>

namespace troupe::sim {
namespace {

constexpr auto usage = R"(usage: simulation_chaos [OPTION...] [SCENARIO|FILE...]
Without a name, all built-in scenarios run; with --bug, the one that finds it.
  --seed N, --seeds A..B   default: 1
  --for SPAN               the time in which faults begin, instead of the scenario's
  --pace SPAN              the least time between two requests of a client; default: 200ms
  --only 1,4 | none        only these faults of the seed
  --twice                  a second run must go the same way
  --shrink                 after a failure, find the faults that cannot be left out
  --bug NAME | all         plant it, and stop at the first seed that breaks its invariant
  --controls               that seed must hold without the bug, and without the faults
  --verbose                print the time line, and the report of a run that holds too
  --show KEY               print each change of the store's keys that contain KEY
Exit code 0: all held (with --bug: it was found). 1: not so. 2: wrong usage.
)";

struct wishes {
  std::vector<std::string> scenarios;
  std::uint64_t first = 1;
  std::uint64_t last = 1;
  std::optional<duration> lasts;
  duration pace = 200ms;
  bool twice = false;
  bool shrink = false;
  bool controls = false;
  std::span<const planted_bug> bugs;
  trial like;
  std::string again; // the options that a repetition needs
};

failure wrong(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

template <class Number> result<Number> number_in(std::string_view text) {
  Number out = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (error != std::errc{} || end != text.data() + text.size())
    return wrong("'" + std::string{text} + "' is no number in its range");
  return out;
}

result<std::span<const planted_bug>> bugs_named(std::string_view name) {
  if (name == "all")
    return planted_bugs();
  std::string all;
  for (const auto& one : planted_bugs()) {
    if (one.name == name)
      return std::span{&one, 1};
    all += " " + std::string{one.name};
  }
  return wrong("there is no bug '" + std::string{name} + "'; choose one of" + all);
}

result<void> read_option(wishes& w, const std::string& name, std::string_view value) {
  if (name == "--seed" || name == "--seeds") {
    auto dots = value.find("..");
    OR_RETURN(w.first, number_in<std::uint32_t>(value.substr(0, dots)));
    OR_RETURN(w.last, number_in<std::uint32_t>(value.substr(dots == value.npos ? 0 : dots + 2)));
    return w.first <= w.last ? result<void>{} : wrong("the first seed is after the last");
  }
  if (name == "--for") {
    OR_RETURN(w.lasts, chaos::read_span(value));
  } else if (name == "--pace") {
    OR_RETURN(w.pace, chaos::read_span(value));
  } else if (name == "--bug") {
    OR_RETURN(w.bugs, bugs_named(value));
  } else if (name == "--show") {
    w.like.show = value;
  } else if (name == "--only") {
    w.like.with.only.emplace();
    for (auto part : std::views::split(value == "none" ? "" : value, ',')) {
      OR_RETURN(auto number, number_in<std::uint32_t>({part.begin(), part.end()}));
      w.like.with.only->insert(number);
    }
  } else {
    return wrong("there is no option " + name);
  }
  if (name == "--for" || name == "--pace")
    w.again += " " + name + " " + std::string{value};
  return {};
}

result<wishes> read_wishes(const std::vector<std::string>& args) {
  wishes w;
  for (auto arg = args.begin(); arg != args.end(); ++arg) {
    if (!arg->starts_with("-"))
      w.scenarios.push_back(*arg);
    else if (*arg == "--twice")
      w.twice = true;
    else if (*arg == "--shrink")
      w.shrink = true;
    else if (*arg == "--controls")
      w.controls = true;
    else if (*arg == "--verbose")
      w.like.verbose = true;
    else if (++arg == args.end())
      return wrong(args.back() + " is no option, or needs a value");
    else
      CHECK_RETURN(read_option(w, *std::prev(arg), *arg));
  }
  if (w.scenarios.empty() && w.bugs.empty())
    for (const auto& one : chaos::built_ins())
      w.scenarios.emplace_back(one.name);
  return w;
}

result<std::string> read_text_file(const std::string& name) {
  std::ifstream in{name};
  if (!in || std::filesystem::is_directory(name))
    return wrong("'" + name + "' is neither a file nor one of examples/chaos/scenarios");
  return to_utf8(std::string{std::istreambuf_iterator<char>{in}, {}});
}

result<chaos::scenario> scenario_named(const std::string& name) {
  for (const auto& one : chaos::built_ins())
    if (one.name == name)
      return chaos::read_scenario(one.text, name + ".yaml");
  OR_RETURN(auto text, read_text_file(name));
  return chaos::read_scenario(text, name, [&](const std::string& other) {
    return read_text_file(std::filesystem::path{name}.parent_path() / other);
  });
}

/// `command`: repeats it, but for --bug and --only.
trial_result run_as(trial t, const std::string& command) {
  t.with.repeat = command + (t.bug != nullptr ? " --bug " + std::string{t.bug->name} : "")
                  + (t.with.only ? " --only " + chaos::numbers_text(*t.with.only) : "");
  return run_trial(std::move(t));
}

void tell(const trial_result& r) {
  std::cout << chaos::text_report(r.seen);
  for (const auto* all : {&r.inside.deaths, &r.inside.violations})
    for (const auto& one : std::set<std::string>{all->begin(), all->end()})
      std::cout << "Inside the simulation: " << one << "\n";
  if (r.seen.verdict != chaos::verdict::broken && !r.clean())
    std::cout << "Repeat it: " << r.seen.repeat << "\n";
  std::cout << std::endl;
}

/// Requires a broken one.
const std::string& first_broken(const chaos::outcome& o) {
  auto rank = [](const auto& f) { return std::pair{f.is != chaos::standing::broken, f.at}; };
  return std::ranges::min_element(o.findings, {}, rank)->invariant;
}

void shrink(trial t, const std::string& command, trial_result failed) {
  const std::string invariant{t.bug != nullptr ? t.bug->invariant : first_broken(failed.seen)};
  chaos::shrinker s{chaos::faults_done(failed.seen), {.tries = 1, .repeats = 1}};
  while ((t.with.only = s.next())) {
    auto r = run_as(t, command);
    s.tell(chaos::broke(r.seen, invariant));
    if (chaos::broke(r.seen, invariant))
      failed = std::move(r);
  }
  std::cout << s.summary() << "\n";
  tell(failed);
}

/// One scenario, with a bug or without.
struct series {
  std::string command; // but for the seed
  trial each;
};

std::string command_of(const series& s) {
  return s.command + " --seed " + std::to_string(s.each.with.seed);
}

trial_result run_seed(const wishes& w, const series& s) {
  auto r = run_as(s.each, command_of(s));
  if (w.twice)
    if (auto again = run_as(s.each, command_of(s));
        again.inside.hash != r.inside.hash || again.seen != r.seen)
      r.inside.violation("a second run went another way; add --twice");
  if (s.each.verbose || !r.clean())
    tell(r);
  if (w.shrink
      && (s.each.bug != nullptr ? chaos::broke(r.seen, s.each.bug->invariant)
                                : r.seen.verdict == chaos::verdict::broken))
    shrink(s.each, command_of(s), r);
  return r;
}

bool all_hold(const wishes& w, series s) {
  const auto cpu_before = std::clock();
  std::uint64_t bad = 0;
  std::uint64_t faults = 0;
  double simulated = 0;
  for (auto& seed = s.each.with.seed = w.first; seed <= w.last; ++seed) {
    auto r = run_seed(w, s);
    bad += r.clean() ? 0 : 1;
    faults += chaos::faults_done(r.seen).size();
    simulated += r.inside.virtual_seconds;
  }
  std::cout << s.each.scenario.name << ": " << w.last - w.first + 1 << " seeds, " << bad << " bad; "
            << faults << " faults in " << static_cast<int>(simulated) << " simulated s; "
            << (std::clock() - cpu_before) * 1000 / CLOCKS_PER_SEC << " ms of CPU" << std::endl;
  return bad == 0;
}

bool controls_hold(const series& found) {
  auto sound = found;
  sound.each.bug = nullptr;
  auto calm = found;
  calm.each.with.only.emplace();
  return run_seed({}, sound).clean() && run_seed({}, calm).clean();
}

bool is_found(const wishes& w, series s) {
  const auto& bug = *s.each.bug;
  for (auto& seed = s.each.with.seed = w.first; seed <= w.last; ++seed) {
    if (!chaos::broke(run_seed(w, s).seen, bug.invariant))
      continue;
    std::cout << bug.name << " is found by " << s.each.scenario.name << ", seed " << seed << ": "
              << bug.invariant << std::endl;
    return !w.controls || controls_hold(s);
  }
  std::cout << bug.name << " did not break " << bug.invariant << " in " << s.each.scenario.name
            << std::endl;
  return false;
}

result<int> run_all(const std::string& program, const std::vector<std::string>& args) {
  OR_RETURN(auto w, read_wishes(args));
  std::vector<series> all;
  auto add = [&](const std::string& name, const planted_bug* bug) -> result<void> {
    auto& t = all.emplace_back(series{program + " " + name + w.again, w.like}).each;
    OR_RETURN(t.scenario, scenario_named(name));
    t.scenario.lasts = w.lasts.value_or(t.scenario.lasts);
    t.scenario.workload.pace = std::max(t.scenario.workload.pace, w.pace);
    t.with.id = "simulated";
    t.with.majority = true;
    t.bug = bug;
    return {};
  };
  for (const auto& bug : w.bugs)
    for (const auto& name :
         w.scenarios.empty() ? std::vector{std::string{bug.scenario}} : w.scenarios)
      CHECK_RETURN(add(name, &bug));
  if (w.bugs.empty())
    for (const auto& name : w.scenarios)
      CHECK_RETURN(add(name, nullptr));
  bool good = true;
  for (const auto& s : all)
    good &= s.each.bug != nullptr ? is_found(w, s) : all_hold(w, s);
  return good ? 0 : 1;
}

} // namespace
} // namespace troupe::sim

int main(int argc, char** argv) {
  auto code = troupe::sim::run_all(argv[0], {argv + 1, argv + argc});
  if (!code)
    std::cerr << "simulation_chaos: " << code.error().message << "\n" << troupe::sim::usage;
  return code.value_or(2);
}
