// The report as one page. It has no script, and its policy would let none run.
#include "actors/chaos/report/chart.hpp"
#include "actors/chaos/report/report.hpp"
#include "actors/chaos/report/words.hpp"
#include "config/base/shorten.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

// The colours are the console's.
constexpr std::string_view page_head = R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
:root { color-scheme: light dark; --ground: #f7f7f5; --panel: #fff; --line: #e4e3de;
  --text: #1d1e20; --soft: #626367; --good: #0b6e69; --broken: #b3261e; --slow: #855600;
  --fault: #b0620a; --election: #6d4bb5; --restart: #2767b0; --workload: #47752c }
@media (prefers-color-scheme: dark) { :root { --ground: #131416; --panel: #1b1c1f; --line: #2c2e32;
  --text: #ececea; --soft: #a2a3a7; --good: #5cc2bb; --broken: #ff8a80; --slow: #e8b45a;
  --fault: #e8a55a; --election: #b39ae8; --restart: #7fb2ee; --workload: #9ccb7c } }
body { max-width: 1200px; margin: 24px auto; padding: 0 16px; font: 14px/1.5 system-ui, sans-serif;
  color: var(--text); background: var(--ground); overflow-wrap: anywhere }
h1 { font-size: 20px; margin: 0 0 4px } h2 { font-size: 14px; margin: 0 0 8px }
p { margin: 4px 0; white-space: pre-wrap } a { color: var(--good) }
code { font: 13px ui-monospace, monospace }
section { margin: 14px 0; padding: 14px 16px; background: var(--panel);
  border: 1px solid var(--line); border-radius: 9px }
section.alarm { border-color: var(--broken) }
table { width: 100%; border-collapse: collapse }
td { padding: 5px 14px 5px 0; border-top: 1px solid var(--line); vertical-align: top;
  white-space: nowrap; font-variant-numeric: tabular-nums }
td:last-child { width: 100%; padding-right: 0; white-space: pre-wrap }
summary { padding: 5px 0; cursor: pointer } details { border-top: 1px solid var(--line) }
.soft, .chart { color: var(--soft) } .holds, .held { color: var(--good) }
.broken { color: var(--broken) } .unchecked, .undecided { color: var(--slow) }
.chart { display: grid; grid-template-columns: fit-content(22%) minmax(0, 1fr); margin: 4px 0 8px;
  font-size: 12px; line-height: 30px }
.chart > * { height: 30px; border-bottom: 1px solid var(--line) }
.chart > span { padding-right: 12px; overflow: hidden; white-space: nowrap; text-overflow: ellipsis }
.chart > :nth-child(-n+2) { height: 20px } svg { width: 100%; fill: var(--soft) }
.axis rect { fill: var(--line) } g:hover { opacity: .6 } .lasting { opacity: .25 }
.fault { fill: var(--fault) } .election { fill: var(--election) } .restart { fill: var(--restart) }
.workload { fill: var(--workload) } .good { fill: var(--good); opacity: .55 }
.probe, .invariant, .failed, .cursor { fill: var(--broken) } .cursor { pointer-events: none }
@media (width < 700px) { td { white-space: normal; overflow-wrap: normal }
  td:last-child { overflow-wrap: anywhere } }
</style>
)";

std::string element(const std::string& name, std::string_view text, std::string_view kind = {}) {
  return "<" + name + (kind.empty() ? "" : " class=\"" + std::string{kind} + "\"") + ">"
         + markup(text) + "</" + name + ">";
}

std::string section(std::string_view title, const std::string& inside, bool alarm = false) {
  return (alarm ? "<section class=\"alarm\">" : "<section>") + element("h2", title) + inside
         + "</section>\n";
}

std::string timed_row(duration at, std::string_view what, std::string_view text) {
  return "<tr>" + element("td", stopwatch(at), "soft") + element("td", what, "soft")
         + element("td", shortened(text, 400)) + "</tr>\n";
}

std::string break_section(const outcome& o, const finding& f) {
  const auto at = std::max<duration>(f.at - o.began, 0s);
  auto inside = element("p", f.sentence);
  if (length_of(o) > 1min)
    inside +=
      chart(o, std::chrono::floor<std::chrono::seconds>(std::max<duration>(at - 25s, 0s)), at + 5s);
  std::string rows;
  for (const auto* b : blows_before(o, f.at))
    rows += timed_row(b->at - o.began, "fault " + std::to_string(b->number), describe(b->what));
  inside +=
    element("p", rows.empty() ? "No fault came before it." : "The faults just before it:", "soft");
  return section(f.invariant + " broke at " + stopwatch(at), inside + "<table>" + rows + "</table>",
                 true);
}

std::string findings_section(const outcome& o) {
  std::string rows;
  for (const auto* f : findings_in_order(o))
    rows += "<tr>" + element("td", name_of(f->is), name_of(f->is)) + element("td", f->invariant)
            + element("td", f->sentence) + "</tr>\n";
  return rows.empty() ? "" : section("Invariants", "<table>" + rows + "</table>");
}

std::string repeat_section(const outcome& o) {
  auto row = [](std::string_view name, const std::string& value) {
    return "<tr>" + element("td", name, "soft") + "<td>" + value + "</td></tr>\n";
  };
  auto rows = row("Began", utc_text(o.began)) + row("Seed", std::to_string(o.seed));
  if (!o.repeat.empty())
    rows += row("Repeat", element("code", o.repeat));
  if (const auto address = markup(console_address(o)); address.starts_with("https://"))
    rows += row("Console", "<a href=\"" + address + "\">" + address + "</a>");
  return section("This run", "<table>" + rows + "</table>");
}

/// A long run comes in slices, each with a chart of its own.
std::string events_section(const outcome& o, duration whole) {
  constexpr std::size_t most_rows = 1000; // of a slice
  const auto step = whole > 3min ? std::max<duration>(round_step(whole, 30), 1min) : whole;
  std::vector<std::vector<const event*>> slices(static_cast<std::size_t>((whole - 1ns) / step) + 1);
  for (const auto& e : o.events) {
    const auto at = std::clamp<duration>(e.at - o.began, 0s, whole - 1ns);
    slices[static_cast<std::size_t>(at / step)].push_back(&e);
  }
  std::string out;
  duration from{};
  for (auto& events : slices) {
    std::ranges::stable_sort(events, {}, &event::at);
    const auto count = std::to_string(events.size()) + (events.size() == 1 ? " event" : " events");
    const bool broke = std::ranges::count(events, lane::invariant, &event::lane) > 0;
    out +=
      "<details>"
      + element("summary",
                stopwatch(from, false) + " to " + stopwatch(std::min(from + step, whole), false)
                  + ": " + count + (broke ? "; an invariant broke" : ""),
                broke ? "broken" : "")
      + (slices.size() > 1 ? chart(o, from, from + step) : "") + "<table>";
    for (const auto* e : std::span{events}.first(std::min(events.size(), most_rows)))
      out += timed_row(e->at - o.began, name_of(e->lane), e->text);
    out += "</table>";
    if (events.size() > most_rows)
      out += element(
        "p", std::to_string(events.size() - most_rows) + " more are in the JSON report.", "soft");
    out += "</details>\n";
    from += step;
  }
  return section("Events", out);
}

} // namespace

std::string html_report(const outcome& o) {
  const auto whole = std::max<duration>(length_of(o), 1s);
  auto out = std::string{page_head} + element("title", headline(o)) + "</head><body><main>\n"
             + element("h1", headline(o), name_of(o.verdict));
  if (!o.trouble.empty())
    out += element("p", o.trouble);
  for (const auto& sentence : deeds(o))
    out += element("p", sentence, "soft");
  if (const auto* first = first_break(o))
    out += break_section(o, *first);
  return out + section("Time line", chart(o, 0s, whole)) + findings_section(o) + repeat_section(o)
         + events_section(o, whole) + "</main></body></html>\n";
}

} // namespace troupe::chaos
