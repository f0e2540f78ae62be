// status and kill: what runs, and its end.
#include "actors/checkup/reports.hpp"
#include "actors/main/commands/behind.hpp"
#include "actors/main/commands/cluster.hpp"
#include "actors/main/program.hpp"
#include "actors/main/up/control.hpp"
#include "config/base/ip_range.hpp"
#include "config/base/printable.hpp"
#include "config/base/process_names.hpp"

#include <nlohmann/json.hpp>

#include <iomanip>
#include <iostream>
#include <map>

namespace troupe::program {
namespace {

using nlohmann::json;

json master_row(const up::process_state& p, const result<json>& told) {
  json row = {{"name", p.name}, {"pid", p.pid},   {"address", p.address}, {"role", "follower"},
              {"ready", false}, {"rss_bytes", 0}, {"pss_bytes", 0},       {"restarts", p.restarts}};
  row["findings"] = json::array();
  if (!told)
    return row;
  row["ready"] = told->value("leader", "") != "";
  for (const char* key : {"role", "pid", "rss_bytes", "pss_bytes", "store", "findings"})
    if (told->contains(key))
      row[key] = told->at(key);
  return row;
}

/// `node`: its Node, which stands in for a process that does not answer.
json node_row(const up::process_state& p, const result<json>& told, const json& node) {
  json row = {{"name", p.name}, {"pid", p.pid},   {"address", p.address},  {"ready", false},
              {"rss_bytes", 0}, {"pss_bytes", 0}, {"restarts", p.restarts}};
  for (const auto& c : node.value(json::json_pointer("/status/conditions"), json::array()))
    if (c.value("type", "") == "Ready")
      row["ready"] = c.value("status", "") == "True";
  row["findings"] = json::array();
  for (const auto& one : checkup::findings_in(node, checkup::machine_condition))
    row["findings"].push_back(checkup::as_json(one));
  if (told && p.pid == up::elsewhere) // under `troupe up` it knows only that in its own namespace
    row["pid"] = told->value("pid", p.pid);
  if (told)
    for (const char* key : {"rss_bytes", "pss_bytes", "findings"})
      if (told->contains(key))
        row[key] = told->at(key);
  return row;
}

std::map<std::string, json> nodes_by_name(cluster_client& cluster) {
  std::map<std::string, json> out;
  if (auto nodes = cluster.api("/api/v1/nodes"))
    for (const auto& n : nodes->value("items", json::array()))
      out[n.at("metadata").value("name", "")] = n;
  return out;
}

std::string problems_of(const json& row, const std::string& role) {
  std::string out;
  for (const auto& one : row.at("findings"))
    out += printable_line((one.value("severity", "") == "unfit" ? "UNFIT " : "PROBLEM ") + role + " "
                          + row.value("name", "") + ": " + one.value("reason", "") + ": "
                          + one.value("found", ""))
           + "\n  fix: " + printable_line(one.value("fix", "")) + "\n";
  return out;
}

json gather(cluster_client& cluster) {
  json out = {{"leader", ""},
              {"term", 0},
              {"masters", json::array()},
              {"nodes", json::array()},
              {"actors", json::array()},
              {"balancers", json::array()}};
  auto nodes = cluster.check_majority() ? nodes_by_name(cluster) : std::map<std::string, json>{};
  for (const auto& p : cluster.state().processes) {
    if (p.kind == "balancer") {
      out["balancers"].push_back({{"name", p.name},
                                  {"pid", p.pid},
                                  {"address", with_port(p.address, p.port)},
                                  {"restarts", p.restarts}});
      continue;
    }
    result<json> told = failure{.reason = reason::unavailable, .message = "it does not run"};
    if (p.pid != 0)
      told = cluster.get(p, "/troupe/status");
    if (p.kind == "master") {
      out["masters"].push_back(master_row(p, told));
      if (told && told->value("term", std::uint64_t{0}) >= out["term"].get<std::uint64_t>()
          && told->value("leader", "") != "") {
        out["term"] = told->at("term");
        out["leader"] = told->at("leader");
      }
    } else {
      const auto node = nodes.try_emplace(member_of_process(p.name), json::object()).first;
      out["nodes"].push_back(node_row(p, told, node->second));
    }
    if (told)
      for (const auto& a : told->value("actors", json::array()))
        out["actors"].push_back(a);
  }
  out["behind"] = behind_of(out["actors"]);
  return out;
}

std::string mebibytes(const json& row) {
  return std::to_string(row.value("pss_bytes", std::uint64_t{0}) >> 20) + " MiB";
}

void print(const json& all) {
  std::cout << "leader " << all.value("leader", "") << ", term " << all.at("term") << "\n\n";
  std::cout << std::left << std::setw(12) << "NAME" << std::setw(10) << "ROLE" << std::setw(7)
            << "READY" << std::setw(16) << "ADDRESS" << std::setw(9) << "PID" << std::setw(10)
            << "RESTARTS"
            << "MEMORY (PSS)\n";
  std::string alarms;
  auto line = [](const json& row, const std::string& role) {
    std::cout << std::setw(12) << row.value("name", "") + " " << std::setw(10) << role << std::setw(7)
              << (row.value("ready", false) ? "yes" : "no") << std::setw(16)
              << row.value("address", "") + " " << std::setw(9)
              << (row.value("pid", 0) < 0 ? "-" : row.at("pid").dump()) << std::setw(10)
              << row.value("restarts", 0) << mebibytes(row) << "\n";
  };
  for (const auto& m : all.at("masters"))
    line(m, m.value("role", ""));
  for (const auto& m : all.at("masters"))
    if (auto why = m.value(json::json_pointer("/store/why"), ""); !why.empty())
      alarms += "ALARM " + m.value("name", "") + ": " + why + "\n";
  for (const auto& m : all.at("masters"))
    alarms += problems_of(m, "master");
  for (const auto& n : all.at("nodes")) {
    line(n, "node");
    alarms += problems_of(n, "node");
  }
  if (!alarms.empty())
    std::cout << "\n" << alarms;
  std::cout << "\n"
            << std::setw(12) << "PROCESS" << std::setw(40) << "ACTOR" << std::setw(10) << "RESTARTS"
            << std::setw(9) << "MAILBOX"
            << std::setw(11) << "MESSAGES" << std::setw(11) << "BEHIND ms" << std::setw(12)
            << "VISITED" << "PARSED BYTES\n";
  auto figure = [](const json& a, const char* key) { // earlier releases tell fewer
    return a.contains(key) ? a.at(key).dump() : "-";
  };
  auto path = [](const json& a) { return a.value("path", "").empty() ? "/" : a.value("path", ""); };
  for (const auto& a : all.at("actors"))
    std::cout << std::setw(12) << a.value("process", "") + " " << std::setw(40) << path(a) + " "
              << std::setw(10) << a.value("restarts", 0) << std::setw(9) << a.value("mailbox", 0)
              << std::setw(11) << figure(a, "messages") << std::setw(11) << figure(a, "behind_ms")
              << std::setw(12) << figure(a, "visited") << figure(a, "parsed_bytes") << "\n";
  if (auto late = behind_lines(all.at("behind")); !late.empty()) // last: the table may be long
    std::cout << "\n" << late;
}

result<int> run_status(const common_options& common, bool as_json) {
  OR_RETURN(auto cluster, cluster_client::open_masters(common));
  if (cluster.state().pid == 0)
    return failure{.reason = reason::unavailable,
                   .message =
                     "the cluster in " + common.data_dir + " is down; start it with `troupe up`"};
  auto all = gather(cluster);
  if (as_json)
    std::cout << all.dump(2) << std::endl;
  else
    print(all);
  CHECK_RETURN(cluster.check_majority());
  return 0;
}

result<int> run_kill(const common_options& common, const std::string& what, bool stay_down) {
  OR_RETURN(auto cluster, cluster_client::open(common));
  auto slash = what.find('/');
  auto name = what.substr(0, slash);
  const auto* process = cluster.find(name);
  if (!process)
    return failure{.reason = reason::bad_request,
                   .message = "kill " + what + ": no process is called '" + name
                              + "'; `troupe status` lists them"};
  if (slash == std::string::npos) {
    OR_RETURN(auto done,
              up::ask_control(common.data_dir + "/up.sock",
                              {{"do", "kill"}, {"process", name}, {"stay_down", stay_down}}, 5s));
    std::cout << "killed " << name << " (pid " << done.value("pid", 0) << ")" << std::endl;
    return 0;
  }
  if (stay_down)
    return failure{.reason = reason::bad_request,
                   .message =
                     "kill " + what
                     + ": --stay-down is for processes; an actor's supervisor always acts"};
  CHECK_RETURN([&]() -> result<void> {
    OR_RETURN(auto done, cluster.post(*process, "/troupe/kill?actor=" + what.substr(slash + 1)));
    (void)done;
    return {};
  }());
  std::cout << "killed " << what << std::endl;
  return 0;
}

} // namespace

command status_command(options& line) {
  auto format = std::make_shared<std::string>();
  line.add("-o,--output", *format, "json").one_of({"json"});
  return [format](const common_options& common) { return run_status(common, *format == "json"); };
}

command kill_command(options& line) {
  struct given {
    std::string what;
    bool stay_down = false;
  };
  auto o = std::make_shared<given>();
  line.add("what", o->what, "master-1, node-2, or an actor such as master-1/api/worker-0")
    .required();
  line.add("--stay-down", o->stay_down,
           "do not start the process again before the next `troupe up`");
  return [o](const common_options& common) { return run_kill(common, o->what, o->stay_down); };
}

} // namespace troupe::program
