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
Without a name, all built-in scenarios run.
  --seed N, --seeds A..B   default: 1
  --for SPAN               the time in which faults begin, instead of the scenario's
  --pace SPAN              the least time between two requests of a client; default: 200ms
  --only 1,4 | none        only these faults of the seed
  --twice                  a second run must go the same way
  --shrink                 after a failure, find the faults that cannot be left out
  --bug NAME               plant it, and stop at the first seed whose observers find it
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

result<const planted_bug*> bug_named(std::string_view name) {
  std::string all;
  for (const auto& one : planted_bugs()) {
    if (one.name == name)
      return &one;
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
    OR_RETURN(w.like.bug, bug_named(value));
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
  if (name != "--only" && name != "--show")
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
    else if (*arg == "--verbose")
      w.like.verbose = true;
    else if (++arg == args.end())
      return wrong(args.back() + " is no option, or needs a value");
    else
      CHECK_RETURN(read_option(w, *std::prev(arg), *arg));
  }
  if (w.scenarios.empty())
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

/// `command`: repeats it, but for --only.
trial_result run_as(trial t, const std::string& command) {
  t.with.repeat = command + (t.with.only ? " --only " + chaos::numbers_text(*t.with.only) : "");
  return run_trial(std::move(t));
}

void tell(const trial_result& r) {
  std::cout << chaos::text_report(r.seen);
  for (const auto* all : {&r.inside.deaths, &r.inside.violations})
    for (const auto& one : *all)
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
  const auto invariant = first_broken(failed.seen);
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

/// How many seeds failed; with a bug, whether one found it.
std::uint64_t run_seeds(const wishes& w, const std::string& program, const std::string& name,
                        trial t) {
  const auto cpu_before = std::clock();
  std::uint64_t bad = 0;
  std::uint64_t faults = 0;
  double simulated = 0;
  for (t.with.seed = w.first; t.with.seed <= w.last; ++t.with.seed) {
    const auto command = program + " " + name + " --seed " + std::to_string(t.with.seed) + w.again;
    auto r = run_as(t, command);
    if (w.twice)
      if (auto again = run_as(t, command);
          again.inside.hash != r.inside.hash || again.seen != r.seen)
        r.inside.violation("a second run went another way; add --twice");
    faults += chaos::faults_done(r.seen).size();
    simulated += r.inside.virtual_seconds;
    const bool broken = r.seen.verdict == chaos::verdict::broken;
    if (t.verbose || (t.bug != nullptr ? broken : !r.clean()))
      tell(r);
    if (broken && w.shrink)
      shrink(t, command, r);
    if (broken && t.bug != nullptr) {
      std::cout << t.bug->name << " is found by " << name << ", seed " << t.with.seed << ": "
                << first_broken(r.seen) << std::endl;
      return 1;
    }
    bad += r.clean() || t.bug != nullptr ? 0 : 1;
  }
  std::cout << name << ": " << w.last - w.first + 1 << " seeds, " << bad << " bad; " << faults
            << " faults in " << static_cast<int>(simulated) << " simulated s; "
            << (std::clock() - cpu_before) * 1000 / CLOCKS_PER_SEC << " ms of CPU" << std::endl;
  return bad;
}

result<int> run_all(const std::string& program, const std::vector<std::string>& args) {
  OR_RETURN(auto w, read_wishes(args));
  std::vector<trial> all;
  for (const auto& name : w.scenarios) {
    auto& t = all.emplace_back(w.like);
    OR_RETURN(t.scenario, scenario_named(name));
    t.scenario.lasts = w.lasts.value_or(t.scenario.lasts);
    t.scenario.workload.pace = std::max(t.scenario.workload.pace, w.pace);
    t.with.id = "simulated";
    t.with.majority = true;
  }
  std::uint64_t bad = 0;
  for (std::size_t i = 0; i < all.size() && (w.like.bug == nullptr || bad == 0); ++i)
    bad += run_seeds(w, program, w.scenarios[i], all[i]);
  if (w.like.bug != nullptr && bad == 0)
    std::cout << w.like.bug->name << " was not found\n";
  return (bad == 0) == (w.like.bug == nullptr) ? 0 : 1;
}

} // namespace
} // namespace troupe::sim

int main(int argc, char** argv) {
  auto code = troupe::sim::run_all(argv[0], {argv + 1, argv + argc});
  if (!code)
    std::cerr << "simulation_chaos: " << code.error().message << "\n" << troupe::sim::usage;
  return code.value_or(2);
}
