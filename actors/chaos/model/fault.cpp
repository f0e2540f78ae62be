#include "actors/chaos/model/fault.hpp"

#include "actors/chaos/model/span.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace troupe::chaos {
namespace {

using enum fault_kind;

// In the order of fault_kind.
constexpr std::array<kind_facts, 21> kinds{{
  {kill_actor, "kill-actor", target::actor, 0s, 0s, 0, false,
   "an actor dies with its state and its waiting messages"},
  {pause_actor, "pause-actor", target::actor, 3s, 0s, 0, false, "messages to an actor wait"},
  {slow_actor, "slow-actor", target::actor, 3s, 50ms, 0, false,
   "an actor takes one message in each span `by`"},
  {drop_messages, "drop-messages", target::actor, 3s, 0s, 30, false,
   "a share of the messages to an actor is lost"},
  {delay_messages, "delay-messages", target::actor, 3s, 500ms, 0, false,
   "messages to an actor come later by `by`"},
  {duplicate_messages, "duplicate-messages", target::actor, 3s, 0s, 30, false,
   "a share of the messages to an actor comes twice"},
  {kill_process, "kill-process", target::process, 0s, 0s, 0, true,
   "SIGKILL; the process stays down while the fault lasts"},
  {freeze_process, "freeze-process", target::process, 3s, 0s, 0, true, "SIGSTOP, then SIGCONT"},
  {power_off, "power-off", target::node, 5s, 0s, 0, true,
   "a node's program, runtime and containers die at once"},
  {cut_link, "cut-link", target::process, 3s, 0s, 0, true,
   "nothing passes between a process and its peers, in one direction or both"},
  {slow_link, "slow-link", target::process, 5s, 100ms, 0, true,
   "what passes between a process and its peers takes longer by `by`"},
  {lossy_link, "lossy-link", target::process, 5s, 0s, 10, true,
   "a share of what passes is lost and must be sent again"},
  {fill_disk, "fill-disk", target::master, 5s, 0s, 0, true, "a master's log finds no room"},
  {slow_disk, "slow-disk", target::master, 5s, 200ms, 0, true,
   "each sync of a master's log takes longer by `by`"},
  {fail_sync, "fail-sync", target::master, 0s, 0s, 0, true,
   "a sync of a master's log fails, which ends the master"},
  {jump_clock, "jump-clock", target::process, 5s, 1min, 0, true,
   "a process's wall clock is off by `by`, and then jumps back"},
  {kill_containerd, "kill-containerd", target::node, 0s, 0s, 0, false,
   "SIGKILL to a node's containerd"},
  {freeze_containerd, "freeze-containerd", target::node, 3s, 0s, 0, false,
   "SIGSTOP to a node's containerd, then SIGCONT"},
  {kill_container, "kill-container", target::pod, 0s, 0s, 0, false, "SIGKILL to a pod's container"},
  {delete_pod, "delete-pod", target::pod, 0s, 0s, 0, false,
   "a pod is deleted, with its grace period"},
  {roll_workload, "roll-workload", target::pod, 0s, 0s, 0, false,
   "a pod's Deployment, StatefulSet or DaemonSet gets a rolling update"},
}};
constexpr std::array<std::string_view, 3> direction_names{"both", "in", "out"};
constexpr duration longest_jump = 24h * 3653;

failure refusal(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

bool is_of_links(fault_kind kind) {
  return kind == cut_link || kind == slow_link || kind == lossy_link;
}

std::string links_text(const fault& f) {
  std::string peers;
  for (const auto& one : f.peers)
    peers += (peers.empty() ? "" : ", ") + one;
  if (peers.empty())
    peers = "all others";
  if (f.ways == direction::both)
    return "the links between " + f.process + " and " + peers;
  return "the links from "
         + (f.ways == direction::in ? peers + " to " + f.process : f.process + " to " + peers);
}

std::string deed_text(const fault& f) {
  const auto actor = f.process + "/" + f.actor;
  const auto messages =
    (f.message_type.empty() ? "" : f.message_type + " ") + "messages to " + actor;
  const auto share = std::to_string(f.percent) + " % ";
  const auto by = span_text(f.by);
  const auto pod = "pod " + f.ns + "/" + f.pod;
  switch (f.kind) {
  case kill_actor: return "kill the actor " + actor;
  case pause_actor: return "pause the actor " + actor;
  case slow_actor: return "slow the actor " + actor + " to one message in " + by;
  case drop_messages: return "drop " + share + "of the " + messages;
  case delay_messages: return "delay the " + messages + " by " + by;
  case duplicate_messages: return "duplicate " + share + "of the " + messages;
  case kill_process: return "kill " + f.process + (f.lasts > 0s ? " and keep it down" : "");
  case freeze_process: return "freeze " + f.process;
  case power_off: return "power off " + f.process;
  case cut_link: return "cut " + links_text(f);
  case slow_link: return "slow " + links_text(f) + " by " + by;
  case lossy_link: return "lose " + share + "on " + links_text(f);
  case fill_disk: return "fill the disk of " + f.process;
  case slow_disk: return "slow each sync of " + f.process + " by " + by;
  case fail_sync: return "fail a sync of " + f.process;
  case jump_clock: return "move the clock of " + f.process + " by " + by;
  case kill_containerd: return "kill containerd on " + f.process;
  case freeze_containerd: return "freeze containerd on " + f.process;
  case kill_container:
    return "kill " + (f.container.empty() ? "a container" : "the container " + f.container)
           + " of the " + pod;
  case delete_pod: return "delete the " + pod;
  case roll_workload:
    return "roll "
           + (f.workload.empty() ? "the workload of the " + pod : f.workload + " in " + f.ns);
  }
  return {};
}

result<void> check_victim(const fault& f, const std::string& name) {
  const auto strikes = facts_of(f.kind).strikes;
  if (f.process.empty() && !is_request(f.kind))
    return refusal(name + " needs a process");
  if (strikes != target::actor && !(f.actor.empty() && f.message_type.empty()))
    return refusal(name + " takes no actor and no type of message");
  if (strikes == target::actor && f.actor.empty() && f.kind != kill_actor)
    return refusal(name + " needs an actor");
  if ((strikes == target::pod) == (f.pod.empty() || f.ns.empty()))
    return refusal(name
                   + (strikes == target::pod ? " needs a pod and its namespace" : " takes no pod"));
  if (f.kind != roll_workload && !f.workload.empty())
    return refusal(name + " takes no workload");
  if (!is_of_links(f.kind) && !(f.peers.empty() && f.ways == direction::both))
    return refusal(name + " takes no peers and no ways");
  return {};
}

result<void> read_field(fault& f, const std::string& key, const nlohmann::json& value) {
  const std::array<std::pair<std::string_view, std::string*>, 7> texts{{{"process", &f.process},
                                                                        {"actor", &f.actor},
                                                                        {"type", &f.message_type},
                                                                        {"namespace", &f.ns},
                                                                        {"pod", &f.pod},
                                                                        {"container", &f.container},
                                                                        {"workload", &f.workload}}};
  const auto* text = std::ranges::find(texts, key, [](const auto& row) { return row.first; });
  auto is_text = [](const nlohmann::json& one) { return one.is_string(); };
  if (text != texts.end() && is_text(value)) {
    *text->second = value.get<std::string>();
  } else if ((key == "for" || key == "by") && is_text(value)) {
    OR_RETURN(auto span, read_span(value.get<std::string>()));
    (key == "for" ? f.lasts : f.by) = span;
  } else if (key == "ways" && is_text(value)) {
    OR_RETURN(f.ways, direction_named(value.get<std::string>()));
  } else if (key == "peers" && value.is_array() && std::ranges::all_of(value, is_text)) {
    f.peers = value.get<std::vector<std::string>>();
  } else if (key == "percent" && value.is_number_integer() && value >= 0 && value <= 100) {
    f.percent = value.get<std::uint8_t>();
  } else if (key == "majority" && value.is_boolean()) {
    f.majority = value.get<bool>();
  } else if (key != "do") {
    return refusal("a fault has no field '" + key
                   + "' with such a value; docs/chaos.md lists them");
  }
  return {};
}

} // namespace

std::span<const kind_facts> fault_kinds() { return kinds; }

const kind_facts& facts_of(fault_kind kind) { return kinds.at(static_cast<std::size_t>(kind)); }

result<fault_kind> kind_named(std::string_view name) {
  std::string all;
  for (const auto& row : kinds) {
    if (row.name == name)
      return row.kind;
    all += (all.empty() ? "" : ", ") + std::string{row.name};
  }
  return refusal("there is no fault '" + std::string{name} + "'; choose one of " + all);
}

std::string_view name_of(direction ways) {
  return direction_names.at(static_cast<std::size_t>(ways));
}

result<direction> direction_named(std::string_view name) {
  const auto* found = std::ranges::find(direction_names, name);
  if (found == direction_names.end())
    return refusal("'" + std::string{name} + "' is no direction; choose both, in or out");
  return static_cast<direction>(found - direction_names.begin());
}

result<void> check(const fault& f) {
  const auto& row = facts_of(f.kind);
  const std::string name{row.name};
  CHECK_RETURN(check_victim(f, name));
  if (f.lasts < 0s || f.lasts > longest_fault || (row.usual_span > 0s && f.lasts == 0s))
    return refusal(name + " cannot last " + span_text(f.lasts) + "; choose a span up to "
                   + span_text(longest_fault));
  if (row.usual_span == 0s && f.lasts > 0s && f.kind != kill_process)
    return refusal(name + " is over at once; leave out `for`");
  if (row.usual_by == 0s && f.by != 0s)
    return refusal(name + " takes no `by`");
  if (f.kind == jump_clock && (f.by == 0s || std::chrono::abs(f.by) > longest_jump))
    return refusal(name + " needs a `by` of up to 10 years either way, as 2h or -30s");
  if (f.kind != jump_clock && row.usual_by > 0s && (f.by <= 0s || f.by > 1min))
    return refusal(name + " needs a `by` of 1ms to 1m");
  if ((row.usual_percent == 0) != (f.percent == 0) || f.percent > 100)
    return refusal(
      name + (row.usual_percent == 0 ? " takes no `percent`" : " needs a `percent` of 1 to 100"));
  return {};
}

nlohmann::json json_of(const fault& f) {
  nlohmann::json out{{"do", facts_of(f.kind).name}, {"for", span_text(f.lasts)}};
  for (auto [key, text] : {std::pair{"process", &f.process},
                           {"actor", &f.actor},
                           {"type", &f.message_type},
                           {"namespace", &f.ns},
                           {"pod", &f.pod},
                           {"container", &f.container},
                           {"workload", &f.workload}})
    if (!text->empty())
      out[key] = *text;
  if (!f.peers.empty())
    out["peers"] = f.peers;
  if (f.ways != direction::both)
    out["ways"] = name_of(f.ways);
  if (f.by != 0s)
    out["by"] = span_text(f.by);
  if (f.percent != 0)
    out["percent"] = f.percent;
  if (f.majority)
    out["majority"] = true;
  return out;
}

result<fault> read_fault(const nlohmann::json& tree) {
  if (!tree.is_object() || !tree.contains("do") || !tree["do"].is_string())
    return refusal(R"(a fault is an object such as {"do": "cut-link", "process": "master-1"})");
  OR_RETURN(auto kind, kind_named(tree["do"].get<std::string>()));
  const auto& row = facts_of(kind);
  fault out{.kind = kind,
            .process = {},
            .lasts = row.usual_span,
            .by = row.usual_by,
            .percent = row.usual_percent};
  for (const auto& [key, value] : tree.items()) {
    CHECK_RETURN(read_field(out, key, value));
  }
  CHECK_RETURN(check(out));
  return out;
}

std::string describe(const fault& f) {
  return deed_text(f) + (f.lasts > 0s ? " for " + span_text(f.lasts) : "");
}

bool disables(const fault& f) {
  if (facts_of(f.kind).strikes != target::actor)
    return facts_of(f.kind).disables;
  return f.actor.empty() || f.actor == "replica" || f.actor == "links"
         || f.actor.starts_with("links/");
}

} // namespace troupe::chaos
