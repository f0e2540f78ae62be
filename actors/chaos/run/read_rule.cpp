// One entry of `faults:`.
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/run/field.hpp"
#include "actors/chaos/run/names.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

constexpr duration shortest_interval = 50ms;
constexpr duration longest_interval = 24h * 7;
constexpr span_range usual_interval{3s, 8s};

bool takes(const kind_facts& kind, std::string_view key) {
  using enum fault_kind;
  auto is = [&](auto... kinds) { return ((kind.kind == kinds) || ...); };
  if (key == "process")
    return kind.strikes != target::pod;
  if (key == "actor")
    return kind.strikes == target::actor;
  if (key == "type")
    return is(drop_messages, delay_messages, duplicate_messages);
  if (key == "peers" || key == "ways")
    return is(cut_link, slow_link, lossy_link);
  if (key == "pods")
    return kind.strikes == target::pod;
  if (key == "container")
    return is(kill_container);
  if (key == "for")
    return kind.usual_span > 0s || is(kill_process);
  return key == "by" ? kind.usual_by > 0s : kind.usual_percent > 0;
}

const kind_facts& kind_in(const field& entry) {
  const auto named = entry["do"];
  if (!named)
    entry.refuse("the fault has no kind; add one such as `do: kill-process`");
  std::vector<std::string_view> names;
  for (const auto& row : fault_kinds())
    names.push_back(row.name);
  const auto& kind = fault_kinds()[named->one_of(names)];
  for (std::string key :
       {"process", "actor", "type", "peers", "ways", "pods", "container", "for", "by", "percent"})
    if (const auto given = entry[key]; given && !takes(kind, key))
      given->refuse(std::string{kind.name} + " takes no `" + key + "`; leave it out");
  return kind;
}

/// A role or a pattern of names. What is nearly a role and has no digit is taken for a typo.
std::string processes_in(const field& given, std::span<const std::string_view> roles) {
  auto word = given.text();
  if (std::ranges::find(roles, word) != roles.end()
      || word.find_first_of("0123456789*") != std::string::npos)
    return word;
  if (const auto near = guess(word, roles); !near.empty() && word.size() > 3)
    given.refuse("`" + word + "` is no role; " + near + " If it is a name, write `" + word + "*`");
  return word;
}

std::string victim_in(const field& entry, const kind_facts& kind) {
  static constexpr std::array<std::string_view, 6> roles{"leader",      "follower", "master",
                                                         "all-masters", "node",     "any"};
  const auto given = entry["process"];
  if (!given)
    return kind.strikes == target::master ? "master"
           : kind.strikes == target::node ? "node"
                                          : "any";
  auto word = processes_in(*given, roles);
  const auto role = std::ranges::find(roles, word) - roles.begin();
  const std::string name{kind.name};
  if (kind.strikes == target::master && word == "node")
    given->refuse(name + " strikes masters only; write leader, follower or master");
  if (kind.strikes == target::node && role < 4)
    given->refuse(name + " strikes nodes only; write `process: node`");
  if (kind.strikes == target::actor && word == "all-masters")
    given->refuse(name + " strikes one actor; write leader, follower or master");
  return word;
}

std::string actor_in(const field& entry, const std::string& process) {
  const auto given = entry["actor"];
  if (!given)
    return "**";
  auto path = given->text();
  if (path.starts_with('/') || path.ends_with('/'))
    given->refuse("a path has no slash at its ends; write one such as `leader/deployment`");
  if (path.starts_with("leader/") && (process == "follower" || process == "node"))
    given->refuse("only the leader has `" + path + "`; leave out `process`");
  return path;
}

void read_victim(const field& entry, const kind_facts& kind, fault_rule& into) {
  static constexpr std::array<std::string_view, 3> groups{"masters", "nodes", "leader"};
  static constexpr std::array<std::string_view, 3> directions{"both", "in", "out"};
  if (kind.strikes != target::pod)
    into.process = victim_in(entry, kind);
  if (kind.strikes == target::actor)
    into.actor = actor_in(entry, into.process);
  if (const auto f = entry["type"])
    into.like.message_type = f->text();
  if (const auto f = entry["peers"])
    for (const auto& one : f->items())
      into.like.peers.push_back(processes_in(one, groups));
  if (into.process == "leader" && into.like.peers == std::vector<std::string>{"leader"})
    entry.refuse("the leader has no link to itself; write `peers: masters`");
  if (const auto f = entry["ways"])
    into.like.ways = static_cast<direction>(f->one_of(directions));
  if (const auto f = entry["pods"]) {
    into.pods = f->text();
    if (const auto why = wrong_workload(into.pods); !why.empty())
      f->refuse(why);
    if (into.pods.starts_with("service/"))
      f->refuse("a Service owns no pods; name their workload, as deployment/NAME");
  }
  if (const auto f = entry["container"])
    into.like.container = f->text();
}

} // namespace

fault_rule rule_in(const field& entry) {
  entry.allow({"do", "process", "actor", "type", "peers", "ways", "pods", "container", "by",
               "percent", "at", "every", "for"});
  const auto& kind = kind_in(entry);
  fault_rule out{
    .like = {.kind = kind.kind, .process = {}, .by = kind.usual_by, .percent = kind.usual_percent},
    .lasts = {kind.usual_span, kind.usual_span}};
  read_victim(entry, kind, out);
  if (const auto f = entry["by"]) {
    constexpr duration decade = 24h * 3650;
    out.like.by =
      kind.kind == fault_kind::jump_clock ? f->span(-decade, decade) : f->span(1ms, 1min);
    if (out.like.by == 0s)
      f->refuse("a jump by 0s is none; write one such as 2h or -30s");
  }
  if (const auto f = entry["percent"])
    out.like.percent = static_cast<std::uint8_t>(f->number(1, 100));
  if (const auto f = entry["for"])
    out.lasts = f->range(kind.usual_span > 0s ? 1ms : 0ms, longest_fault);
  if (const auto f = entry["at"])
    out.at = f->span(0s, longest_interval);
  if (const auto f = entry["every"])
    out.every = f->range(shortest_interval, longest_interval);
  else if (!out.at)
    out.every = usual_interval;
  return out;
}

} // namespace troupe::chaos
