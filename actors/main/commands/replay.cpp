// replay: a recorded controller once more, in this program, without a cluster.
#include "actors/debug/replay/report.hpp"
#include "actors/main/program.hpp"
#include "config/base/encoding.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"

#include <iostream>

namespace troupe::program {
namespace {

constexpr std::size_t largest_recording = std::size_t{2} << 30;

struct replay_wishes {
  std::string file;
  std::string format;
  std::string test;
  std::uint64_t until = std::numeric_limits<std::uint64_t>::max();
  std::uint32_t times = 1;
  bool stepwise = false;
  bool quiet = false;
};

nlohmann::json whole_step(const debug::played& now) {
  auto out = now.step;
  out["number"] = now.number;
  if (now.differs())
    out["out_now"] = now.out;
  return out;
}

/// Shows the steps of one run, and asks how to go on.
class narrator {
public:
  explicit narrator(const replay_wishes& o) : o_(o), stops_(o.stepwise) {}

  /// False: enough.
  bool tell(const debug::played& now) {
    if (o_.quiet ? !now.differs() : o_.format.empty() && debug::is_idle(now))
      return true;
    std::cout << (o_.format.empty() ? debug::story_of(now)
                                    : debug::line_of(whole_step(now)) + "\n");
    stops_ = stops_ || (o_.stepwise && now.differs());
    for (std::string said; stops_;) {
      std::cerr << "Enter: next, p: print it whole, c: to the next difference, q: quit> ";
      if (!std::getline(std::cin, said) || said == "q")
        return false;
      stops_ = said != "c";
      if (said != "p")
        break;
      std::cout << whole_step(now).dump(2, ' ', true) << "\n";
    }
    return true;
  }

private:
  const replay_wishes& o_;
  bool stops_;
};

/// Runs it again as far as the first run went.
result<void> check_repeats(const debug::script& what, const debug::verdict& first,
                           std::uint32_t times) {
  for (std::uint32_t run = 2; run <= times; ++run) {
    debug::verdict again;
    CHECK_RETURN(debug::play(what, debug::subject_at(what.path), [&](const debug::played& now) {
      again.add(now);
      return now.number < first.steps;
    }));
    if (again != first)
      return failure{.message = "run " + std::to_string(run)
                                + " gave something else than the first: the controller uses a "
                                  "clock, chance or memory that it was not given"};
  }
  return {};
}

result<int> write_test(const debug::script& what, const replay_wishes& o) {
  const auto* make = debug::subject_at(what.path);
  if (!make)
    return failure{.reason = reason::bad_request,
                   .message = "only a controller that can be run again makes a test"};
  CHECK_RETURN(pki::check_replaceable(o.test, "a recording", [](std::string_view head) {
    return head.find("\"troupe_recording\":") != std::string_view::npos;
  }));
  OR_RETURN(auto text, debug::as_test(what, *make, o.until));
  CHECK_RETURN(pki::write_file(std::filesystem::absolute(o.test), text, pki::secrecy::secret));
  std::cout << o.test << " expects what this program decides; `troupe replay` runs it\n";
  return 0;
}

result<int> replay_text(std::string_view text, const replay_wishes& o) {
  OR_RETURN(auto what, debug::read_script(text));
  if (!o.test.empty())
    return write_test(what, o);
  debug::verdict found;
  narrator shows{o};
  CHECK_RETURN(debug::play(what, debug::subject_at(what.path), [&](const debug::played& now) {
    found.add(now);
    return shows.tell(now) && now.number < o.until;
  }));
  CHECK_RETURN(check_repeats(what, found, o.times));
  auto& to = o.format.empty() ? std::cout : std::cerr;
  to << what.path << ": " << found.steps << " steps; ";
  if (found.calls == 0)
    to << "nothing in them can be run again";
  else if (found.differing.empty())
    to << "all " << found.calls << " decisions are as recorded";
  else
    to << found.differing.size() << " of " << found.calls << " decisions differ, the first at step "
       << found.differing.front();
  if (o.times > 1 && found.calls > 0)
    to << "; the same in " << o.times << " runs";
  to << std::endl;
  return found.differing.empty() ? 0 : 1;
}

} // namespace

command replay_command(options& line) {
  auto o = std::make_shared<replay_wishes>();
  line.add("file", o->file, "of `troupe record`, or of --as-test").required().existing_file();
  line.add("--step", o->stepwise, "wait after each step");
  line.add("--until", o->until, "the number of the last step").within(1, 1'000'000'000);
  line.add("--times", o->times, "run it so often, and compare the runs").within(1, 1'000'000);
  line.add("-q,--quiet", o->quiet, "only the steps that differ from the recording");
  line.add("--as-test", o->test, "write this file: a test that expects what this program decides");
  line.add("-o,--output", o->format, "json: each step whole, one a line").one_of({"json"});
  return [o](const common_options&) -> result<int> {
    OR_RETURN(auto bytes, pki::read_file(o->file, largest_recording));
    return read_text(o->file, bytes,
                     [&](const std::string& text) { return replay_text(text, *o); });
  };
}

} // namespace troupe::program
