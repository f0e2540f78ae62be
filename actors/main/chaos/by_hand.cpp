// chaos list, show, status, strike, cut, freeze and heal (docs/chaos.md).
#include "actors/api/http/mapping.hpp"
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/run/read.hpp"
#include "actors/main/chaos/target.hpp"
#include "actors/main/program.hpp"
#include "actors/main/up/state.hpp"
#include "runtime/host/files.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <iomanip>
#include <iostream>
#include <sstream>

namespace troupe::program {
namespace {

using nlohmann::json;

struct strike_wishes : chaos_wishes {
  std::string victim;
  std::vector<std::string> peers;
  std::map<std::string, std::string> fields; // of the fault's JSON; empty ones are left out
  std::uint32_t percent = 0;

  void add_span(options& line) {
    line.add("--for", fields["for"], "when it ends by itself (default 30s, at most 5m)");
    add_all(line);
  }
  void add_ways(options& line) {
    line.add("--ways", fields["ways"], "in: the victim hears nothing; out: nobody hears it")
      .one_of({"both", "in", "out"});
  }
};

/// Its processes may still be called "leader".
result<chaos::fault> wished_fault(const strike_wishes& o) {
  OR_RETURN(auto kind, chaos::kind_named(o.fields.at("do")));
  const auto& facts = chaos::facts_of(kind);
  if (facts.strikes == chaos::target::pod)
    return failure{.reason = reason::bad_request,
                   .message = std::string{facts.name}
                              + " is for scenarios; by hand, use kubectl delete, exec or rollout"};
  const auto slash = o.victim.find('/');
  json tree{{"process", o.victim.substr(0, slash)}, {"peers", o.peers}, {"majority", o.majority}};
  if (slash != std::string::npos) // the scope "leader" is a part of its actors' paths
    tree["actor"] = o.victim.starts_with("leader/") ? o.victim : o.victim.substr(slash + 1);
  if (facts.usual_span > 0s)
    tree["for"] = "30s";
  if (o.percent != 0)
    tree["percent"] = o.percent;
  for (const auto& [key, value] : o.fields)
    if (!value.empty())
      tree[key] = value;
  return chaos::read_fault(tree);
}

result<void> resolve_name(std::string& name, const chaos::picture& now) {
  if (name == "leader" && now.find(name) == nullptr) {
    if (now.leader.empty())
      return failure{.reason = reason::unavailable, .message = "no master leads now; try again"};
    name = now.leader;
  }
  if (now.find(name) == nullptr)
    return failure{.reason = reason::not_found,
                   .message =
                     "no process is called '" + name + "'; `troupe chaos status` lists them"};
  return {};
}

result<int> strike_by_hand(const common_options& common, const strike_wishes& o) {
  OR_RETURN(auto what, wished_fault(o));
  OR_RETURN(auto on, find_target(common, o));
  chaos::remote_world world{on.reach};
  OR_RETURN(auto now, world.connect());
  CHECK_RETURN(resolve_name(what.process, now));
  for (auto& peer : what.peers) {
    CHECK_RETURN(resolve_name(peer, now));
  }
  CHECK_RETURN(confirm(on, o, now, chaos::describe(what)));
  CHECK_RETURN(world.await<void>([&](const chaos::then<void>& done) { world.strike(what, done); }));
  std::cout << "done: " << chaos::describe(what) << std::endl;
  return 0;
}

/// A frozen process hears no order, but those of `troupe up` are in reach of a signal. Gives the
/// number of those that were frozen; an empty `only` means all.
std::size_t thaw_here(const common_options& common, const std::string& only) {
  std::size_t thawed = 0;
  for (const auto& p : up::load_state(common.data_dir + "/up.json").value_or({}).processes) {
    if (p.pid <= 0 || (!only.empty() && p.name != only))
      continue;
    const auto first = std::to_string(p.pid); // a node's program is a child of its first process
    std::istringstream all{first + " "
                           + runtime::text_of("/proc/" + first + "/task/" + first + "/children")};
    for (pid_t pid = 0; all >> pid;)
      if (runtime::text_of("/proc/" + std::to_string(pid) + "/status").find("State:\tT")
            != std::string::npos
          && kill(pid, SIGCONT) == 0) {
        std::cout << "ended: freeze " << p.name << "\n";
        ++thawed;
      }
  }
  return thawed;
}

result<int> heal_by_hand(const common_options& common, const strike_wishes& o) {
  OR_RETURN(auto on, find_target(common, o));
  const auto thawed = on.started_here ? thaw_here(common, o.victim) : 0;
  chaos::remote_world world{on.reach};
  OR_RETURN(auto now, world.connect());
  chaos::call what{.method = "POST", .target = "/troupe/chaos/heal", .deadline = 10s};
  if (auto name = o.victim; !name.empty()) {
    CHECK_RETURN(resolve_name(name, now));
    what.target += "?process=" + http::percent_encoded(name);
  }
  OR_RETURN(auto body, world.await<std::string>([&](const chaos::then<std::string>& done) {
    world.order(what, {}, true, done);
  }));
  const auto told = json::parse(body, nullptr, false);
  if (!told.is_object())
    return failure{.message = "heal: the answer of " + on.server + " is no JSON object"};
  const auto healed = told.value("healed", json::array());
  const auto unreached = told.value("unreached", json::array());
  for (const auto& one : healed)
    if (auto f = chaos::read_fault(one);
        f && !(thawed > 0 && f->kind == chaos::fault_kind::freeze_process)) {
      f->lasts = 0s;
      std::cout << "ended: " << chaos::describe(*f) << "\n";
    }
  if (thawed == 0 && healed.empty() && unreached.empty())
    std::cout << "no fault was in force\n";
  for (const auto& one : unreached)
    std::cerr << "troupe: " << one.value("name", "") << " was not reached (" << one.value("why", "")
              << "); if it is frozen or kept down, that ends by itself" << std::endl;
  return unreached.empty() ? 0 : 1;
}

void print_faults(const chaos::picture& now) {
  std::size_t widest = 7;
  for (const auto& p : now.processes)
    widest = std::max(widest, p.name.size());
  auto row = [widest](const std::string& name, const char* role, const std::string& state) {
    std::cout << std::left << std::setw(static_cast<int>(widest + 2)) << name << std::setw(10)
              << role << state << "\n";
  };
  row("PROCESS", "ROLE", "FAULTS");
  for (const auto& p : now.processes) {
    auto state = p.silent.empty() ? "" : "unknown, perhaps frozen or down (" + p.silent + ")";
    for (const auto& f : p.faults)
      state += (state.empty() ? "" : "; ") + chaos::describe(f) + (f.lasts > 0s ? " more" : "");
    const auto* of_master = p.name == now.leader ? "leader" : "follower";
    row(p.name, p.master ? of_master : "node", state.empty() ? "none" : state);
  }
}

command striking(const std::shared_ptr<strike_wishes>& o) {
  return [o](const common_options& common) { return strike_by_hand(common, *o); };
}

} // namespace

command chaos_list_command(options&) {
  return [](const common_options&) -> result<int> {
    std::cout << std::left << std::setw(20) << "SCENARIO" << std::setw(6) << "FOR"
              << "WHAT\n";
    for (const auto& one : chaos::built_ins()) {
      OR_RETURN(auto s, chaos::read_scenario(one.text, one.name));
      std::cout << std::setw(20) << one.name << std::setw(6) << chaos::span_text(s.lasts) << s.about
                << "\n";
    }
    std::cout << "\n"
              << std::setw(20) << "FAULT"
              << "WHAT\n";
    for (const auto& kind : chaos::fault_kinds())
      std::cout << std::setw(20) << kind.name << kind.meaning << "\n";
    return 0;
  };
}

command chaos_show_command(options& line) {
  auto name = std::make_shared<std::string>();
  line.add("scenario", *name, "one of `troupe chaos list`").required();
  return [name](const common_options&) -> result<int> {
    const auto all = chaos::built_ins();
    const auto found = std::ranges::find(all, *name, &chaos::built_in::name);
    if (found == all.end())
      return failure{.reason = reason::bad_request,
                     .message =
                       "there is no scenario '" + *name + "'; `troupe chaos list` names them"};
    std::cout << found->text;
    return 0;
  };
}

command chaos_status_command(options& line) {
  auto o = std::make_shared<chaos_wishes>();
  auto format = std::make_shared<std::string>();
  o->add_access(line);
  line.add("-o,--output", *format, "json: also memory, descriptors and threads")
    .one_of({"text", "json"});
  return [o, format](const common_options& common) -> result<int> {
    OR_RETURN(auto on, find_target(common, *o));
    OR_RETURN(auto now, chaos::remote_world{on.reach}.connect());
    if (*format == "json")
      std::cout << chaos::json_of(now).dump(2) << "\n";
    else
      print_faults(now);
    return 0;
  };
}

command chaos_strike_command(options& line) {
  auto o = std::make_shared<strike_wishes>();
  line.add("fault", o->fields["do"], "one of `troupe chaos list`").required();
  line.add("victim", o->victim, "PROCESS, PROCESS/PATH, leader, or a controller as leader/NAME")
    .required();
  line.add("--peers", o->peers, "the other ends of its links (default: all)").split_at_commas();
  o->add_ways(line);
  line.add("--by", o->fields["by"], "of a delay, or of a clock: --by=-2h");
  line.add("--percent", o->percent, "the share that is lost or doubled").within(1, 100);
  line.add("--type", o->fields["type"], "only messages of this type");
  o->add_span(line);
  return striking(o);
}

command chaos_cut_command(options& line) {
  auto o = std::make_shared<strike_wishes>();
  o->fields["do"] = "cut-link";
  line.add("process", o->victim, "a master, a node, or leader").required();
  line.add("peers", o->peers, "from which it is cut off (default: all)").split_at_commas();
  o->add_ways(line);
  o->add_span(line);
  return striking(o);
}

command chaos_freeze_command(options& line) {
  auto o = std::make_shared<strike_wishes>();
  o->fields["do"] = "freeze-process";
  line.add("process", o->victim, "a master, a node, or leader").required();
  o->add_span(line);
  return striking(o);
}

command chaos_heal_command(options& line) {
  auto o = std::make_shared<strike_wishes>();
  line.add("process", o->victim, "only the faults of this one (default: of all)");
  o->add_all(line);
  return [o](const common_options& common) { return heal_by_hand(common, *o); };
}

} // namespace troupe::program
