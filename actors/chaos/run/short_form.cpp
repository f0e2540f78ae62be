// `troupe chaos run --kill ... --probe ... --expect ...` as a scenario.
#include "actors/chaos/run/names.hpp"
#include "actors/chaos/run/read.hpp"
#include "config/base/printable.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

/// Faults that cost the application a pod take turns, so that it is whole before the next. A
/// container that dies again waits 10 s for its restart.
constexpr duration first_turn = 5s;
constexpr duration one_turn = 20s;

result<void> accept(std::string_view option, const std::string& wrong) {
  if (wrong.empty())
    return {};
  return failure{.reason = reason::bad_request, .message = std::string{option} + ": " + wrong};
}

fault of_kind(fault_kind kind) { return {.kind = kind, .process = {}}; }

result<expectations> expectations_of(const short_form& wishes) {
  expectations out{.ns = wishes.ns, .ready = wishes.expect};
  CHECK_RETURN(accept("--namespace", wrong_label(wishes.ns)));
  for (auto& name : out.ready) {
    CHECK_RETURN(accept("--expect", wrong_workload(name)));
  }
  for (const auto& url : wishes.probes) {
    CHECK_RETURN(accept("--probe", wrong_url(url)));
    out.probes.push_back({.url = url});
  }
  return out;
}

result<void> check_kills(const short_form& wishes, const std::vector<std::string>& ready) {
  auto is_service = [](const std::string& name) { return name.starts_with("service/"); };
  static constexpr std::array<std::string_view, 5> known{"actors", "masters", "nodes", "pods",
                                                         "containers"};
  const std::string fix = "; choose among actors, masters, nodes, pods and containers";
  for (const auto& word : wishes.kill) {
    if (std::ranges::find(known, word) == known.end())
      return accept("--kill", "`" + printable_line(word) + "` cannot be killed" + fix);
    if ((word == "pods" || word == "containers") && std::ranges::all_of(ready, is_service))
      return accept("--kill", "whose " + word + "? Name them, as with --expect deployment/web");
  }
  return accept("--kill", wishes.kill.empty() ? "nothing is named" + fix : "");
}

} // namespace

result<scenario> scenario_of(const short_form& wishes) {
  scenario out{.name = "kill", .lasts = 60s, .workload = {.clients = 2, .pace = 50ms}};
  OR_RETURN(out.expect, expectations_of(wishes));
  CHECK_RETURN(check_kills(wishes, out.expect.ready));
  auto kills = [&](const std::string& word) {
    if (std::ranges::count(wishes.kill, word) == 0)
      return false;
    out.name += "-" + word;
    out.about += (out.about.empty() ? "Kills " : ", ") + word;
    return true;
  };
  if (kills("actors"))
    out.faults.push_back({.like = of_kind(fault_kind::kill_actor),
                          .process = "any",
                          .actor = "**",
                          .every = {1s, 3s}});
  if (kills("masters")) {
    out.least_masters = 3;
    for (auto [role, at] : {std::pair{"leader", 10s}, {"master", 20s}})
      out.faults.push_back({.like = of_kind(fault_kind::kill_process),
                            .process = role,
                            .at = at,
                            .every = {one_turn, one_turn},
                            .lasts = {0s, 2s}});
  }
  std::vector<fault_rule> turns;
  if (kills("nodes")) {
    out.least_nodes = 2;
    turns.push_back({.like = of_kind(fault_kind::power_off), .process = "node", .lasts = {2s, 4s}});
  }
  if (kills("pods"))
    turns.push_back({.like = of_kind(fault_kind::delete_pod)});
  if (kills("containers"))
    turns.push_back({.like = of_kind(fault_kind::kill_container)});
  const duration round = one_turn * std::ssize(turns);
  for (duration at = first_turn; auto& rule : turns) {
    rule.at = std::exchange(at, at + one_turn);
    rule.every = {round, round};
    out.faults.push_back(std::move(rule));
  }
  out.about += ".";
  return out;
}

} // namespace troupe::chaos
