#include "actors/main/process/trace_spans.hpp"

#include "actors/kernel/trace/parent.hpp"

#include <nlohmann/json.hpp>

#include <cstdio>
#include <deque>
#include <map>

namespace troupe::program {
namespace {

using nlohmann::json;

std::string hex_id(const json& id, int digits) {
  char text[40];
  std::snprintf(text, sizeof(text), "%0*llx", digits, id.get<unsigned long long>());
  return text;
}

std::vector<std::pair<std::string, std::string>> attributes_of(const json& e) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const char* key : {"receiver", "sender", "object", "outcome"})
    out.emplace_back(key, e.value(key, ""));
  if (e.contains("note"))
    out.emplace_back("note", e.value("note", ""));
  auto by = e.value("asked_by", json::object());
  for (const auto& [key, value] : by.items())
    out.emplace_back("request." + key, value.get<std::string>());
  return out;
}

/// Trace and parent of each message, by its span's id. A batch that serves several callers belongs
/// to the nearest. Goes by causes alone: the clocks of processes may differ.
std::map<std::string, kernel::trace::parent> parents_of(const trace_events& chain) {
  std::map<std::string, kernel::trace::parent> out;
  std::map<std::string, std::vector<std::string>> effects;
  std::deque<std::string> open;
  for (const auto& e : chain) {
    auto span = hex_id(e["id"], 16);
    for (const auto& c : e.value("causes", json::array()))
      effects[hex_id(c, 16)].push_back(span);
    if (auto given =
          kernel::trace::read_parent(e.value(json::json_pointer("/asked_by/traceparent"), ""))) {
      out[span] = *given;
      open.push_back(span);
    }
  }
  auto hand_down = [&] {
    for (; !open.empty(); open.pop_front())
      for (const auto& next : effects[open.front()])
        if (out.try_emplace(next, kernel::trace::parent{out[open.front()].trace, open.front()})
              .second)
          open.push_back(next);
  };
  hand_down();
  for (const auto& e : chain)
    if (auto span = hex_id(e["id"], 16); !out.contains(span)) {
      out[span] = {.trace = hex_id(chain.front()["id"], 32)};
      open.push_back(span);
      hand_down();
    }
  return out;
}

json otlp_attribute(const std::string& key, const std::string& value) {
  return {{"key", key}, {"value", {{"stringValue", value}}}};
}

} // namespace

json as_otlp(const trace_events& chain) {
  constexpr int consumer = 5; // a span's kind
  auto parents = parents_of(chain);
  std::map<std::string, json> spans;
  for (const auto& e : chain) {
    const auto& parent = parents.at(hex_id(e["id"], 16));
    json span = {{"traceId", parent.trace},
                 {"spanId", hex_id(e["id"], 16)},
                 {"name", e.value("type", "")},
                 {"kind", consumer},
                 {"startTimeUnixNano", std::to_string(e.value("started", std::int64_t{0}))},
                 {"endTimeUnixNano", std::to_string(e.value("ended", std::int64_t{0}))},
                 {"links", json::array()}};
    for (const auto& c : e.value("causes", json::array()))
      if (auto cause = parents.find(hex_id(c, 16)); cause != parents.end())
        span["links"].push_back({{"traceId", cause->second.trace}, {"spanId", cause->first}});
    for (const auto& [key, value] : attributes_of(e))
      span["attributes"].push_back(otlp_attribute(key, value));
    if (!parent.span.empty())
      span["parentSpanId"] = parent.span;
    spans[e.value("process", "")].push_back(std::move(span));
  }
  json resources = json::array();
  for (auto& [process, list] : spans)
    resources.push_back(
      {{"resource", {{"attributes", json::array({otlp_attribute("service.name", process)})}}},
       {"scopeSpans", json::array({{{"scope", {{"name", "troupe"}}}, {"spans", list}}})}});
  return {{"resourceSpans", resources}};
}

json as_jaeger(const trace_events& chain) {
  json spans = json::array();
  json processes = json::object();
  auto trace = chain.empty() ? std::string{} : hex_id(chain.front()["id"], 32);
  for (const auto& e : chain) {
    json references = json::array();
    for (const auto& c : e.value("causes", json::array()))
      references.push_back({{"refType", references.empty() ? "CHILD_OF" : "FOLLOWS_FROM"},
                            {"traceID", trace},
                            {"spanID", hex_id(c, 16)}});
    json tags = json::array();
    for (const auto& [key, value] : attributes_of(e))
      tags.push_back({{"key", key}, {"type", "string"}, {"value", value}});
    auto process = e.value("process", "");
    processes[process] = {{"serviceName", process}, {"tags", json::array()}};
    auto started = e.value("started", std::int64_t{0});
    spans.push_back({{"traceID", trace},
                     {"spanID", hex_id(e["id"], 16)},
                     {"operationName", e.value("type", "")},
                     {"references", references},
                     {"startTime", started / 1000},
                     {"duration", (e.value("ended", started) - started) / 1000},
                     {"tags", tags},
                     {"logs", json::array()},
                     {"processID", process}});
  }
  json one = {{"traceID", trace}, {"spans", spans}, {"processes", processes}};
  return {{"data", json::array({one})}};
}

} // namespace troupe::program
