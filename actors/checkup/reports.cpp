#include "actors/checkup/reports.hpp"

#include "config/api/object.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <sstream>

namespace troupe::checkup {
namespace {

using nlohmann::json;

constexpr std::size_t most_lines = 8;

const char* name_of(severity is) {
  constexpr const char* names[] = {"repaired", "degraded", "unfit"};
  return names[static_cast<std::size_t>(is)];
}

std::string field_of(const json& object, const char* key) {
  auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

/// Null when the Node has none of that type.
json condition_of(const json& node, std::string_view type) {
  if (node.contains("status") && node["status"].contains("conditions"))
    for (const auto& one : node["status"]["conditions"])
      if (field_of(one, "type") == type)
        return one;
  return nullptr;
}

} // namespace

verdict verdict_of(const ledger& in) {
  if (in.open.empty())
    return {.reason = "NoProblemFound", .message = "all checks pass"};
  const auto& worst = in.open.front().what;
  verdict out{.wrong = true, .unfit = worst.is == severity::unfit, .reason = worst.reason};
  for (std::size_t i = 0; i < std::min(in.open.size(), most_lines); ++i)
    out.message += (i == 0 ? "" : "\n") + in.open[i].what.reason + ": " + text_of(in.open[i].what);
  if (in.open.size() > most_lines)
    out.message += "\nMoreFindings: " + std::to_string(in.open.size() - most_lines) + " more"
                   + std::string{before_fix} + "`troupe status` lists them";
  return out;
}

findings findings_in(const json& node, std::string_view condition) {
  const auto told = condition_of(node, condition);
  if (field_of(told, "status") != "True")
    return {};
  const auto ready = condition_of(node, "Ready");
  findings out;
  std::istringstream lines{field_of(told, "message")};
  for (std::string line; std::getline(lines, line);) {
    finding one{.reason = field_of(told, "reason"), .found = line};
    if (out.empty() && field_of(ready, "status") == "False"
        && field_of(ready, "message").starts_with(line))
      one.is = severity::unfit;
    if (auto colon = line.find(": "); colon != std::string::npos && colon < line.find(' ')) {
      one.reason = line.substr(0, colon);
      one.found = line.substr(colon + 2);
    }
    if (auto fix = one.found.find(before_fix); fix != std::string::npos) {
      one.fix = one.found.substr(fix + before_fix.size());
      one.found.resize(fix);
    }
    out.push_back(std::move(one));
  }
  return out;
}

std::optional<json> master_patch(const json& node, const verdict& is, instant now) {
  const auto old = condition_of(node, master_condition);
  const std::string status = is.wrong ? "True" : "False";
  const bool turns = field_of(old, "status") != status;
  if (old.is_null() ? !is.wrong : !turns && field_of(old, "message") == is.message)
    return std::nullopt;
  json next = {{"type", master_condition},
               {"status", status},
               {"reason", is.reason},
               {"message", is.message},
               {"lastHeartbeatTime", api::format_time(now)}};
  if (turns)
    next["lastTransitionTime"] = api::format_time(now);
  return json{{"status", {{"conditions", json::array({next})}}}};
}

json event_object(const event& what, const reporter& by) {
  constexpr std::size_t longest_prefix = 200; // a name has at most 253 bytes
  auto prefix = by.name.substr(0, longest_prefix);
  prefix.erase(prefix.find_last_not_of(".-") + 1);
  std::ostringstream name;
  name << prefix << '.' << std::hex
       << static_cast<std::uint64_t>(what.first.time_since_epoch().count())
       << (by.is_master ? 'm' : 'n') << what.number;
  json about = {{"apiVersion", "v1"}, {"kind", "Node"}, {"name", by.name}, {"uid", by.node_uid}};
  if (by.node_uid.empty())
    about = {{"kind", "Master"}, {"name", by.name}};
  const auto* component = by.is_master ? "troupe-master" : "troupe-node";
  return {{"apiVersion", "v1"},
          {"kind", "Event"},
          {"metadata", {{"name", name.str()}, {"namespace", "default"}}},
          {"involvedObject", std::move(about)},
          {"reason", what.reason},
          {"message", what.message},
          {"type", what.warning ? "Warning" : "Normal"},
          {"count", what.count},
          {"firstTimestamp", api::format_time(what.first)},
          {"lastTimestamp", api::format_time(what.last)},
          {"source", {{"component", component}, {"host", by.name}}},
          {"reportingComponent", component},
          {"reportingInstance", by.name}};
}

json as_json(const finding& one) {
  return {
    {"severity", name_of(one.is)}, {"reason", one.reason}, {"found", one.found}, {"fix", one.fix}};
}

json as_json(const ledger& in) {
  auto out = json::array();
  for (const auto& one : in.open) {
    out.push_back(as_json(one.what));
    out.back()["check"] = one.check;
    out.back()["since"] = api::format_time(one.since);
  }
  return out;
}

std::string metrics_of(const ledger& in) {
  std::map<std::string, std::size_t> counts;
  for (const auto& one : in.open)
    ++counts["{reason=\"" + one.what.reason + "\",severity=\"" + name_of(one.what.is) + "\"} "];
  auto out = "# TYPE troupe_repairs_total counter\ntroupe_repairs_total "
             + std::to_string(in.repairs) + "\n# TYPE troupe_findings gauge\ntroupe_findings "
             + std::to_string(in.open.size()) + "\n# TYPE troupe_finding gauge\n";
  for (const auto& [labels, count] : counts)
    out += "troupe_finding" + labels + std::to_string(count) + "\n";
  return out;
}

} // namespace troupe::checkup
