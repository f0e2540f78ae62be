// chaos run: one run of a scenario, or several to repeat and shrink a failure (docs/chaos.md).
#include "actors/chaos/run/run.hpp"

#include "actors/chaos/model/span.hpp"
#include "actors/chaos/observers/all.hpp"
#include "actors/chaos/record/record.hpp"
#include "actors/chaos/report/report.hpp"
#include "actors/chaos/report/words.hpp"
#include "actors/main/chaos/wishes.hpp"
#include "actors/main/commands/interruption.hpp"
#include "actors/main/program.hpp"
#include "config/pki/key.hpp"
#include "runtime/host/open_files.hpp"

#include <fstream>
#include <iostream>
#include <sys/stat.h>

namespace troupe::program {
namespace {

using chaos::outcome;
using chosen_faults = std::optional<chaos::fault_numbers>;

/// Takes one SIGINT or SIGTERM that an `interruption` holds back, and gives its number; 0: none.
int take_interrupt() {
  sigset_t which;
  sigemptyset(&which);
  sigaddset(&which, SIGINT);
  sigaddset(&which, SIGTERM);
  const timespec at_once{};
  return std::max(sigtimedwait(&which, nullptr, &at_once), 0);
}

std::string new_run_id() {
  std::string out;
  for (auto bits = pki::random_number(); out.size() < 6; bits /= 27)
    out += "bcdfghjklmnpqrstvwxz2456789"[bits % 27];
  return out;
}

chaos::observers observers_and_publisher(chaos::stage& s) {
  auto out = chaos::all_observers(s);
  out.push_back(chaos::make_publisher(s));
  return out;
}

/// The runs of one command.
struct session {
  const run_wishes& wishes;
  const chaos::scenario& scenario;
  const chaos_target& on;
  std::string data_dir; // for the command that repeats a run
  std::uint32_t runs = 0;
  std::uint32_t interrupts = 0;
  bool terminated = false; // by SIGTERM, as when a CI job runs out of time

  void say(const std::string& line) const {
    if (!wishes.quiet)
      std::cerr << line << std::endl;
  }

  result<outcome> once(const chosen_faults& only, bool with_progress) {
    chaos::remote_world world{on.reach};
    OR_RETURN(auto now, world.connect());
    if (const auto* spared = now.find(wishes.spare);
        !wishes.spare.empty() && (spared == nullptr || !spared->master))
      return failure{.reason = reason::bad_request,
                     .message = "--spare: no master is called '" + wishes.spare
                                + "'; `troupe chaos status` lists them"};
    std::optional<outcome> out;
    std::unique_ptr<chaos::run> run;
    auto progress = [&](const chaos::event& e) {
      if (with_progress && run && e.lane != chaos::lane::workload && e.lane != chaos::lane::restart)
        say(chaos::progress_line(run->so_far(), e));
    };
    std::function<void()> listen = [&] {
      const auto signal = take_interrupt();
      terminated = terminated || signal == SIGTERM;
      if (signal != 0 && ++interrupts == 1) {
        say("stopping: the faults are healed and the cluster is judged; Ctrl-C again ends at once");
        run->stop();
      }
      world.after(100ms, listen);
    };
    run = chaos::start_run(world, scenario,
                           {.id = runs++ == 0 && !wishes.id.empty() ? wishes.id : new_run_id(),
                            .seed = wishes.seed,
                            .only = only,
                            .majority = wishes.majority,
                            .keep = wishes.keep,
                            .spare = wishes.spare,
                            .repeat = repeating_command(wishes, data_dir, only),
                            .console = on.server + "/console",
                            .observe = observers_and_publisher,
                            .on_event = progress},
                           [&out](const outcome& o) { out = o; });
    world.after(0s, listen);
    world.run_until([&] { return out || interrupts > 1; });
    if (!out)
      return failure{.message = "interrupted; faults in force end by themselves, or with `troupe "
                                "chaos heal`, and a later run removes this one's namespace"};
    return std::move(*out);
  }

  /// The first run that broke, else the last.
  result<outcome> repeatedly(const chosen_faults& only) {
    OR_RETURN(auto out, once(only, true));
    std::uint32_t broken = out.verdict == chaos::verdict::broken ? 1 : 0;
    while (runs < wishes.times && interrupts == 0 && out.verdict != chaos::verdict::undecided) {
      OR_RETURN(auto next, once(only, false));
      const auto* first = first_break(next);
      say("run " + std::to_string(runs) + ": "
          + (first != nullptr ? first->invariant + " broke" : "nothing broke"));
      if (broken == 0)
        out = next;
      broken += first != nullptr ? 1 : 0;
    }
    if (wishes.times > 1)
      add_remark(out, "With this seed, " + std::to_string(broken) + " of " + std::to_string(runs)
                        + " runs failed.");
    return out;
  }

  /// The smallest run that broke the same invariant.
  result<outcome> shrunk(outcome failed) {
    const auto invariant = first_break(failed)->invariant;
    chaos::shrinker search{chaos::faults_done(failed)};
    say(invariant + " broke; looking for the fewest faults that break it");
    while (const auto only = interrupts == 0 ? search.next() : std::nullopt) {
      auto next = once(only, false);
      if (!next || (next->verdict == chaos::verdict::undecided && next->blows.empty())) {
        say("shrinking ends early: " + (next ? next->trouble : next.error().message));
        break;
      }
      const bool again = chaos::broke(*next, invariant);
      say("with the faults " + chaos::numbers_text(*only) + ": "
          + (again ? "it broke" : "it held"));
      if (again || interrupts == 0) // a run that was cut short proves nothing else
        search.tell(again);
      if (again)
        failed = std::move(*next);
    }
    failed.repeat = repeating_command(wishes, data_dir, search.smallest());
    add_remark(failed, search.summary());
    return failed;
  }

  /// To the first break, so that each form of report has it.
  void add_remark(outcome& to, const std::string& remark) const {
    const auto* first = first_break(to);
    if (first == nullptr)
      return say(remark);
    to.findings[static_cast<std::size_t>(first - to.findings.data())].sentence += " " + remark;
  }
};

using report_form = std::string (*)(const outcome&);

/// Without an outcome it only sees whether the files can be written, and changes no content.
result<void> write_reports(const run_wishes& o, const outcome* of) {
  for (const auto& [file, form] :
       {std::pair<std::string, report_form>{o.json_file, chaos::json_report},
        {o.junit_file, chaos::junit_report},
        {o.html_file, chaos::html_report}}) {
    if (file.empty())
      continue;
    if (std::error_code other; std::filesystem::equivalent(file, o.scenario, other))
      return failure{.reason = reason::bad_request,
                     .message = file + " is the scenario; name another file for the report"};
    const auto strict = umask(022); // a report holds no secret
    std::ofstream to{file, of != nullptr ? std::ios::trunc : std::ios::app};
    umask(strict);
    if (!(to << (of != nullptr ? form(*of) : "") << std::flush))
      return system_failure("write the report " + file, errno);
  }
  return {};
}

result<int> run_chaos(const common_options& common, run_wishes o) {
  auto on = find_target(common, o);
  OR_RETURN(auto scenario, wished_scenario(o, on ? on->ns : "default")); // told without a cluster
  OR_RETURN(auto only, wished_faults(o));
  if (!on)
    return on.error();
  if (!o.seeded)
    o.seed = 1 + pki::random_number() % 1'000'000;
  runtime::allow_many_open_files();
  if (!o.yes && !on->started_here) {
    OR_RETURN(auto now, chaos::remote_world{on->reach}.connect());
    CHECK_RETURN(confirm(*on, o, now,
                         "do the faults of " + (o.scenario.empty() ? "--kill" : scenario.name)
                           + " for " + chaos::span_text(scenario.lasts)));
  }
  CHECK_RETURN(write_reports(o, nullptr));
  const interruption user;
  const bool usual_dir = common.data_dir == default_data_dir() || !o.kubeconfig.empty();
  session all{
    .wishes = o, .scenario = scenario, .on = *on, .data_dir = usual_dir ? "" : common.data_dir};
  all.say(scenario.name + " on " + on->server + " for " + chaos::span_text(scenario.lasts)
          + ", seed " + std::to_string(o.seed));
  OR_RETURN(auto out, all.repeatedly(only));
  if (o.shrink && first_break(out) != nullptr) {
    OR_RETURN(out, all.shrunk(std::move(out)));
  }
  if (all.terminated && out.verdict == chaos::verdict::held) {
    out.verdict = chaos::verdict::undecided;
    out.trouble = "it was ended by SIGTERM before its time";
  }
  std::cout << (o.format == "json" ? chaos::json_report(out) : chaos::text_report(out))
            << std::flush;
  CHECK_RETURN(write_reports(o, &out));
  return out.verdict == chaos::verdict::held ? 0 : 1;
}

} // namespace

command chaos_run_command(options& line) {
  auto o = std::make_shared<run_wishes>();
  o->add(line);
  return [o](const common_options& common) { return run_chaos(common, *o); };
}

} // namespace troupe::program
