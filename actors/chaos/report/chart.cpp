#include "actors/chaos/report/chart.hpp"

#include "actors/chaos/report/words.hpp"
#include "config/base/shorten.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace troupe::chaos {
namespace {

constexpr int chart_width = 1000; // units of a lane's viewBox
constexpr int mark_width = 4;

struct stretch {
  duration from;
  duration to;
  int x(duration at) const {
    const auto share = std::chrono::duration<double>(std::clamp(at, from, to) - from) / (to - from);
    return static_cast<int>(share * chart_width);
  }
};

std::string percent_of(int x) {
  return std::to_string(x / 10) + "." + std::to_string(x % 10) + "%";
}

std::string box(std::string_view kind, int x, int width, int y, int height) {
  return "<rect class=\"" + std::string{kind} + "\" x=\"" + std::to_string(x) + "\" y=\""
         + std::to_string(y) + "\" width=\"" + std::to_string(width) + "\" height=\""
         + std::to_string(height) + "\"/>";
}

std::string titled(const std::string& shapes, std::string_view title) {
  return "<g><title>" + markup(title) + "</title>" + shapes + "</g>";
}

std::string lane_row(std::string_view title, const std::string& shapes) {
  const auto name = markup(shortened(title, 200));
  return "<span title=\"" + name + "\">" + name + R"(</span><svg role="img" aria-label=")" + name
         + R"(" viewBox="0 0 1000 30" preserveAspectRatio="none">)" + shapes + "</svg>\n";
}

std::string marks_of(const outcome& o, lane which, stretch shown) {
  constexpr std::size_t most_named = 4;
  struct heap {
    int right = 0;
    std::size_t count = 0;
    std::string title;
  };
  std::map<int, heap> heaps;
  for (const auto& e : o.events) {
    const auto at = std::max<duration>(e.at - o.began, 0s);
    if (e.lane != which || at > shown.to || at + e.lasts < shown.from)
      continue;
    auto& h = heaps[std::min(shown.x(at), chart_width - 1) / mark_width * mark_width];
    h.right = std::max(h.right, shown.x(at + e.lasts));
    if (++h.count <= most_named)
      h.title += (h.count > 1 ? "\n" : "") + stopwatch(at) + "  " + shortened(e.text, 200);
  }
  const std::string kind{name_of(which)};
  std::string spans;
  std::string points;
  for (auto& [x, h] : heaps) {
    if (h.count > most_named)
      h.title += "\nand " + std::to_string(h.count - most_named) + " more";
    if (h.right > x + mark_width)
      spans += titled(box(kind + " lasting", x, h.right - x, 7, 16), h.title);
    points += titled(box(kind, x, mark_width - 1, 7, 16), h.title);
  }
  return spans + points;
}

/// Columns as high as the number of requests; any failure shows, however small its share.
std::string columns_of(const series& s, stretch shown) {
  struct column {
    duration at;
    std::uint64_t good = 0;
    std::uint64_t failed = 0;
  };
  const auto step = round_step(shown.to - shown.from, 200);
  std::vector<column> columns;
  std::uint64_t highest = 1;
  for (auto i = static_cast<std::size_t>(shown.from / 1s); i < s.good.size(); ++i) {
    const duration at = 1s * static_cast<std::int64_t>(i);
    if (at >= shown.to)
      break;
    if (columns.empty() || at >= columns.back().at + step)
      columns.push_back({.at = at});
    columns.back().good += s.good[i];
    columns.back().failed += i < s.failed.size() ? s.failed[i] : 0;
    highest = std::max(highest, columns.back().good + columns.back().failed);
  }
  auto height = [&](std::uint64_t n, int least) {
    return n == 0 ? 0 : std::max(least, static_cast<int>(n * 22 / highest));
  };
  std::string out;
  for (const auto& c : columns) {
    const auto x = shown.x(c.at);
    const auto width = std::max(1, shown.x(c.at + step) - x - 1);
    const auto good = height(c.good, 1);
    const auto failed = height(c.failed, 4);
    if (good + failed > 0)
      out += titled(box("good", x, width, 28 - good, good)
                      + (failed > 0 ? box("failed", x, width, 28 - good - failed, failed) : ""),
                    stopwatch(c.at, false) + "  " + std::to_string(c.good) + " good, "
                      + std::to_string(c.failed) + " failed");
  }
  return out;
}

std::string axis_of(stretch shown) {
  const auto step = round_step(shown.to - shown.from, 8);
  std::string out = R"(<span></span><svg class="axis" aria-hidden="true">)";
  for (auto at = (shown.from + step - 1ns) / step * step; shown.x(at) < 960; at += step) {
    const auto x = percent_of(shown.x(at));
    out.append("<rect x=\"").append(x).append(R"(" y="4" width="1" height="16"/><text x=")");
    out.append(x).append(R"(" dx="4" y="14">)").append(stopwatch(at, false)).append("</text>");
  }
  return out + "</svg>\n";
}

} // namespace

duration round_step(duration whole, int most) {
  static constexpr std::array<duration, 11> steps{1s,   2s,   5s,   10s,   15s,  30s,
                                                  1min, 2min, 5min, 10min, 30min};
  const auto* found = std::ranges::find_if(steps, [&](duration s) { return s * most >= whole; });
  return found != steps.end() ? *found : std::chrono::ceil<std::chrono::hours>(whole / most);
}

std::string chart(const outcome& o, duration from, duration to) {
  static constexpr std::array<std::pair<lane, std::string_view>, 7> lanes{
    {{lane::phase, "Phases"},
     {lane::fault, "Faults"},
     {lane::election, "Elections"},
     {lane::restart, "Restarts"},
     {lane::workload, "Workload"},
     {lane::probe, "Outages"},
     {lane::invariant, "Invariants"}}};
  const stretch shown{from, to};
  std::string cursor;
  if (const auto* f = first_break(o);
      f != nullptr && f->at >= o.began + from && f->at <= o.began + to)
    cursor = box("cursor", std::min(shown.x(f->at - o.began), chart_width - 1), 1, 0, 30);
  auto out = "<div class=\"chart\">" + axis_of(shown);
  for (auto [which, title] : lanes)
    if (std::ranges::find(o.events, which, &event::lane) != o.events.end())
      out += lane_row(title, marks_of(o, which, shown) + cursor);
  for (const auto& s : o.requests)
    out += lane_row(s.name, columns_of(s, shown) + cursor);
  return out + "</div>\n";
}

} // namespace troupe::chaos
