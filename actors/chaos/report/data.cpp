// The report for programs: JSON and JUnit.
#include "actors/chaos/report/data.hpp"

#include "actors/chaos/report/report.hpp"
#include "actors/chaos/report/words.hpp"
#include "config/base/printable.hpp"

#include <nlohmann/json.hpp>

namespace troupe::chaos {
namespace {

void put_unless_empty(nlohmann::json& to, const char* key, const std::string& text) {
  if (!text.empty())
    to[key] = text;
}

nlohmann::json blow_json(const outcome& o, const blow& b) {
  nlohmann::json out{{"number", b.number},
                     {"at", seconds_into(o, b.at)},
                     {"text", describe(b.what)},
                     {"fault", json_of(b.what)}};
  put_unless_empty(out, "skipped", b.skipped);
  return out;
}

std::string xml_attribute(std::string_view name, std::string_view value) {
  return " " + std::string{name} + "=\"" + markup(value) + "\"";
}

/// `mark` is failure, error or skipped; empty: it passed.
std::string test_case(const outcome& o, std::string_view name, const std::string& mark,
                      std::string_view message) {
  auto out = "    <testcase" + xml_attribute("classname", "chaos." + o.scenario)
             + xml_attribute("name", name) + ">";
  if (mark.empty())
    out += "<system-out>" + markup(message) + "</system-out>";
  else
    out += "<" + mark + xml_attribute("message", message) + ">"
           + (mark == "skipped" ? "" : markup(text_report(o))) + "</" + mark + ">";
  return out + "</testcase>\n";
}

} // namespace

nlohmann::json summary_json(const outcome& o) {
  nlohmann::json out{{"id", o.id},
                     {"scenario", o.scenario},
                     {"seed", o.seed},
                     {"began", utc_text(o.began)},
                     {"planned", seconds_into(o, o.began + o.planned)},
                     {"verdict", name_of(o.verdict)},
                     {"stopped", o.stopped},
                     {"headline", headline(o)},
                     {"invariants", nlohmann::json::array()}};
  if (o.ended)
    out["took"] = seconds_into(o, *o.ended);
  put_unless_empty(out, "trouble", o.trouble);
  put_unless_empty(out, "repeat", o.repeat);
  put_unless_empty(out, "console", console_address(o));
  for (const auto* f : findings_in_order(o)) {
    nlohmann::json one{{"name", f->invariant}, {"is", name_of(f->is)}, {"sentence", f->sentence}};
    if (f->is == standing::broken)
      one["at"] = seconds_into(o, f->at);
    put_unless_empty(one, "object", f->object);
    out["invariants"].push_back(std::move(one));
  }
  return out;
}

nlohmann::json json_of(const outcome& o, const event& e) {
  nlohmann::json out{{"lane", name_of(e.lane)}, {"at", seconds_into(o, e.at)}, {"text", e.text}};
  if (e.lasts > 0s)
    out["lasts"] = seconds_into(o, o.began + e.lasts);
  put_unless_empty(out, "actor", e.actor);
  put_unless_empty(out, "object", e.object);
  return out;
}

std::string safe_dump(const nlohmann::json& tree, int indent) {
  return printable(tree.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::string json_report(const outcome& o) {
  auto out = summary_json(o);
  for (const auto* list : {"faults", "events", "requests"})
    out[list] = nlohmann::json::array();
  for (const auto& b : o.blows)
    out["faults"].push_back(blow_json(o, b));
  for (const auto& e : o.events)
    out["events"].push_back(json_of(o, e));
  for (const auto& s : o.requests)
    out["requests"].push_back({{"name", s.name}, {"good", s.good}, {"failed", s.failed}});
  return safe_dump(out, 1) + "\n";
}

std::string junit_report(const outcome& o) {
  const auto count = [&](standing s) { return std::ranges::count(o.findings, s, &finding::is); };
  // A case for the run itself, so that a run without a verdict never looks as if it had passed.
  const bool error = o.verdict != verdict::held && count(standing::broken) == 0;
  auto cases = test_case(o, "run", error ? "error" : "",
                         error && !o.trouble.empty() ? o.trouble : deeds(o).front());
  for (const auto* f : findings_in_order(o)) {
    const auto* mark = f->is == standing::broken ? "failure" : "skipped";
    cases += test_case(o, f->invariant, f->is == standing::holds ? "" : mark, f->sentence);
  }
  const auto totals = xml_attribute("tests", std::to_string(o.findings.size() + 1))
                      + xml_attribute("failures", std::to_string(count(standing::broken)))
                      + xml_attribute("errors", error ? "1" : "0")
                      + xml_attribute("skipped", std::to_string(count(standing::unchecked)))
                      + xml_attribute("time", safe_dump(seconds_into(o, o.began + length_of(o))));
  std::string properties;
  for (const auto& [name, value] : {std::pair{"seed", std::to_string(o.seed)},
                                    {"repeat", o.repeat},
                                    {"console", console_address(o)}})
    if (!value.empty())
      properties +=
        "<property" + xml_attribute("name", name) + xml_attribute("value", value) + "/>";
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites" + totals + ">\n  <testsuite"
         + xml_attribute("name", "chaos." + o.scenario) + totals
         + xml_attribute("timestamp", utc_text(o.began).substr(0, 19)) + ">\n    <properties>"
         + properties + "</properties>\n" + cases + "  </testsuite>\n</testsuites>\n";
}

} // namespace troupe::chaos
