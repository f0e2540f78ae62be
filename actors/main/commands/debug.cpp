// debug and record: orders to the debugger of a running cluster (docs/debugger.md).
#include "actors/api/http/mapping.hpp"
#include "actors/debug/order.hpp"
#include "actors/debug/replay/tape.hpp"
#include "actors/debug/screen.hpp"
#include "actors/main/commands/cluster.hpp"
#include "actors/main/commands/interruption.hpp"
#include "actors/main/program.hpp"
#include "config/base/encoding.hpp"
#include "config/pki/files.hpp"

#include <fstream>
#include <iostream>

namespace troupe::program {
namespace {

constexpr duration debugger_answers_within = 15s;
constexpr duration fetch_tape_every = 500ms;
constexpr int fetch_tape_tries = 10; // another master may have to take over

struct debug_wishes {
  std::string verb;
  std::map<std::string, std::string> query; // empty values are not sent
  std::string file;
  std::string format;
  std::string kubeconfig;

  std::string target() const {
    auto out = std::string{debug::debug_prefix} + verb + "?";
    for (const auto& [name, value] : query)
      if (!value.empty())
        out += name + "=" + http::percent_encoded(value) + "&";
    out.pop_back();
    return out;
  }
  /// Wrong usage is told without a cluster.
  result<cluster_client> connect(const common_options& common) const {
    CHECK_RETURN(debug::read_order(target()));
    return kubeconfig.empty() ? cluster_client::open(common)
                              : cluster_client::of_kubeconfig(kubeconfig);
  }
  void add_actor(options& line) {
    line.add("actor", query["actor"], "PROCESS/PATH, or leader/NAME on whichever master leads")
      .required();
    line.add("--kubeconfig", kubeconfig, "ask the API that this file names, as its user")
      .existing_file();
  }
};

result<int> run_debug(const common_options& common, const debug_wishes& o) {
  if (o.file.empty() == (o.verb == "inject"))
    return failure{.reason = reason::bad_request,
                   .message =
                     "debug " + o.verb + ": inject needs -f FILE, and no other verb takes it"};
  std::string body;
  if (!o.file.empty()) {
    OR_RETURN(auto bytes, pki::read_file(o.file));
    OR_RETURN(body, to_utf8(bytes));
  }
  OR_RETURN(auto cluster, o.connect(common));
  OR_RETURN(auto state, cluster.api_post(o.target(), body, debugger_answers_within));
  if (o.format == "json")
    std::cout << state.dump(2) << "\n";
  else if (o.verb == "kill")
    std::cout << "killed " << state.value("actor", "") << "\n";
  else
    std::cout << debug::held_screen(state);
  return 0;
}

/// Until the recording ends. Writes whole lines only, so that what came can always be replayed.
result<void> fetch_tape(cluster_client& cluster, debug_wishes next, const interruption& user,
                        std::ostream& to) {
  std::string rest;
  for (int failures = 0;;) {
    auto piece = cluster.api_post(next.target(), {}, debugger_answers_within);
    if (!piece && (piece.error().reason == reason::gone || ++failures == fetch_tape_tries))
      return piece.error();
    if (piece) {
      failures = 0;
      rest += piece->value("text", "");
      auto whole = rest.rfind('\n') + 1;
      if (!(to << std::string_view{rest}.substr(0, whole) << std::flush))
        return system_failure("write the recording", errno);
      rest.erase(0, whole);
      if (auto ended = piece->value("ended", ""); !ended.empty())
        return ended == debug::ended_well ? result<void>{} : failure{.message = ended};
      next.query["from"] = (*piece)["next"].dump();
    }
    bool more_waits = piece && !rest.empty();
    if (user.wait(more_waits ? 0s : fetch_tape_every) == interruption::event::signal)
      next.query["stop"] = "true";
  }
}

result<int> run_record(const common_options& common, const debug_wishes& o) {
  interruption user;
  OR_RETURN(auto cluster, o.connect(common));
  const auto& given = o.query.at("actor");
  auto file = o.file.empty() ? given.substr(given.rfind('/') + 1) + ".recording" : o.file;
  std::error_code ignored;
  if (std::filesystem::exists(file, ignored))
    return failure{.reason = reason::already_exists,
                   .message =
                     "record to " + file + ": it exists; remove it, or name another with -o"};
  CHECK_RETURN(pki::write_file(std::filesystem::absolute(file), "", pki::secrecy::secret));
  auto begun = cluster.api_post(o.target(), {}, debugger_answers_within);
  if (!begun) {
    std::filesystem::remove(file, ignored);
    return begun.error();
  }
  auto actor = begun->value("actor", "");
  std::cerr << "recording " << actor << " for " << o.query.at("for") << ", or until Ctrl-C; "
            << (begun->value("replayable", false) ? "it starts anew, so that all its state is kept"
                                                  : "its messages can be read, but not run again")
            << std::endl;
  std::ofstream to{file};
  debug_wishes next{.verb = "recording",
                    .query = {{"actor", actor}, {"id", (*begun)["recording"].dump()}}};
  if (auto done = fetch_tape(cluster, next, user, to); !done)
    return failure{.message = done.error().message + "; " + file + " has what came before"};
  std::cout << file << std::endl;
  return 0;
}

} // namespace

command debug_command(options& line) {
  auto o = std::make_shared<debug_wishes>();
  line.add("verb", o->verb, "what is done; each says then what waits")
    .required()
    .one_of({"show", "pause", "step", "resume", "drop", "delay", "duplicate", "inject", "kill"});
  o->add_actor(line);
  line.add("--for", o->query["for"], "when a pause or a rule ends (default 30s, at most 5m)");
  line.add("--message", o->query["message"],
           "the ID of one that waits; without it drop, delay and duplicate make a rule");
  line.add("--count", o->query["count"], "of steps, or of messages that a rule takes (default 1)");
  line.add("--type", o->query["type"], "of what a rule takes, or of what is injected");
  line.add("--object", o->query["object"], "a rule takes messages whose object's name has this");
  line.add("--by", o->query["by"], "how long a delay is (default 1s)");
  line.add("-f,--file", o->file, "the message to inject, as JSON").existing_file();
  line.add("-o,--output", o->format, "json: with the content of messages").one_of({"json"});
  return [o](const common_options& common) { return run_debug(common, *o); };
}

command record_command(options& line) {
  auto o =
    std::make_shared<debug_wishes>(debug_wishes{.verb = "record", .query = {{"for", "30s"}}});
  o->add_actor(line);
  line.add("--for", o->query["for"], "how long (default 30s, at most 1h)");
  line.add("-o,--output", o->file, "a new file (default NAME.recording)");
  return [o](const common_options& common) { return run_record(common, *o); };
}

} // namespace troupe::program
