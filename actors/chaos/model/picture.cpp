#include "actors/chaos/model/picture.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::chaos {
namespace {

using nlohmann::json;

/// Throws json::exception.
seen_process process_in(const json& tree) {
  seen_process out{.name = tree.at("name").get<std::string>(),
                   .master = tree.value("master", false),
                   .silent = tree.value("silent", ""),
                   .life = tree.value("life", std::uint64_t{0}),
                   .memory = tree.value("memory", std::uint64_t{0}),
                   .descriptors = tree.value("descriptors", 0U),
                   .threads = tree.value("threads", 0U),
                   .clients = tree.value("clients", 0U)};
  for (const auto& name : tree.value("lacks", json::array()))
    if (auto kind = kind_named(name.get<std::string>()))
      out.lacks.push_back(*kind);
  for (const auto& one : tree.value("faults", json::array()))
    if (auto f = read_fault(one))
      out.faults.push_back(std::move(*f));
  for (const auto& one : tree.value("actors", json::array()))
    out.actors.push_back({.path = one.at("path").get<std::string>(),
                          .restarts = one.value("restarts", 0U),
                          .last_death = one.value("lastDeath", ""),
                          .kill_only = one.value("killOnly", false),
                          .vital = one.value("vital", false)});
  return out;
}

failure unreadable(const json::exception& why) {
  return {.reason = reason::bad_request,
          .message = std::string{"read the list of processes: "} + why.what()};
}

json actor_json(const seen_actor& a) {
  json out{{"path", a.path}};
  if (a.restarts > 0)
    out["restarts"] = a.restarts;
  if (!a.last_death.empty())
    out["lastDeath"] = a.last_death;
  if (a.kill_only)
    out["killOnly"] = true;
  if (a.vital)
    out["vital"] = true;
  return out;
}

} // namespace

const seen_process* picture::find(std::string_view name) const {
  auto found = std::ranges::find(processes, name, &seen_process::name);
  return found == processes.end() ? nullptr : &*found;
}

json json_of(const seen_process& p) {
  json out{{"name", p.name}, {"master", p.master}};
  if (!p.silent.empty()) {
    out["silent"] = p.silent;
    return out;
  }
  out.update({{"life", p.life},
              {"memory", p.memory},
              {"descriptors", p.descriptors},
              {"threads", p.threads},
              {"clients", p.clients}});
  for (auto kind : p.lacks)
    out["lacks"].push_back(facts_of(kind).name);
  for (auto f : p.faults) {
    if (f.lasts > 0s) // what remains must not be rounded to nothing
      f.lasts = std::max<duration>(f.lasts, 1ms);
    out["faults"].push_back(json_of(f));
  }
  for (const auto& a : p.actors)
    out["actors"].push_back(actor_json(a));
  return out;
}

json json_of(const picture& p) {
  auto processes = json::array();
  for (const auto& one : p.processes)
    processes.push_back(json_of(one));
  return {{"leader", p.leader}, {"term", p.term}, {"processes", std::move(processes)}};
}

result<seen_process> read_process(const json& tree) try {
  return process_in(tree);
} catch (const json::exception& why) {
  return unreadable(why);
}

result<picture> read_picture(const json& tree) try {
  picture out{.leader = tree.value("leader", ""),
              .term = tree.value("term", std::uint64_t{0}),
              .processes = {}};
  for (const auto& one : tree.at("processes"))
    out.processes.push_back(process_in(one));
  return out;
} catch (const json::exception& why) {
  return unreadable(why);
}

result<void> check_majority(const picture& now, const fault& f) {
  const auto* victim = now.find(f.process);
  if (f.majority || victim == nullptr || !victim->master || !disables(f))
    return {};
  std::size_t masters = 0;
  std::size_t sound = 0;
  std::string others;
  for (const auto& p : now.processes) {
    masters += p.master ? 1 : 0;
    if (!p.master || &p == victim)
      continue;
    if (p.silent.empty() && std::ranges::none_of(p.faults, disables))
      ++sound;
    else
      others += "; " + p.name + (p.silent.empty() ? " has a fault" : " does not answer");
  }
  if (2 * sound > masters)
    return {};
  return failure{.reason = reason::conflict,
                 .message = describe(f) + ": that would leave " + std::to_string(sound) + " of "
                            + std::to_string(masters) + " masters sound, which is no majority"
                            + others + "; to do it anyway, add --majority"};
}

} // namespace troupe::chaos
