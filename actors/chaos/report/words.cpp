#include "actors/chaos/report/words.hpp"

#include "actors/chaos/model/span.hpp"
#include "config/base/printable.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace troupe::chaos {
namespace {

using tally = std::map<std::string_view, std::size_t>;

std::string padded(std::int64_t n, std::size_t digits) {
  auto out = std::to_string(n);
  return std::string(digits - std::min(digits, out.size()), '0') + out;
}

std::string faults_text(std::size_t n) {
  return std::to_string(n) + (n == 1 ? " fault" : " faults");
}

std::vector<std::pair<std::string_view, std::size_t>> commonest_first(const tally& counts) {
  std::vector<std::pair<std::string_view, std::size_t>> out{counts.begin(), counts.end()};
  std::ranges::stable_sort(out, [](const auto& a, const auto& b) { return a.second > b.second; });
  return out;
}

} // namespace

std::string_view name_of(lane l) {
  static constexpr std::array<std::string_view, 7> names{"phase",    "fault",   "workload", "probe",
                                                         "election", "restart", "invariant"};
  return names.at(static_cast<std::size_t>(l));
}

std::string_view name_of(standing s) {
  static constexpr std::array<std::string_view, 3> names{"holds", "broken", "unchecked"};
  return names.at(static_cast<std::size_t>(s));
}

std::string_view name_of(verdict v) {
  static constexpr std::array<std::string_view, 4> names{"running", "held", "broken", "undecided"};
  return names.at(static_cast<std::size_t>(v));
}

double seconds_into(const outcome& o, instant at) {
  return static_cast<double>((at - o.began) / 1ms) / 1000;
}

std::string stopwatch(duration since, bool tenths) {
  since = std::max<duration>(since, 0s);
  auto out = since >= 1h ? std::to_string(since / 1h) + ":" + padded(since / 1min % 60, 2)
                         : std::to_string(since / 1min);
  out += ":" + padded(since / 1s % 60, 2);
  return tenths ? out + "." + std::to_string(since / 100ms % 10) : out;
}

std::string utc_text(instant at) {
  const auto day = std::chrono::floor<std::chrono::days>(at);
  const std::chrono::year_month_day date{day};
  const auto time = at - day;
  return padded(static_cast<int>(date.year()), 4) + "-"
         + padded(static_cast<unsigned>(date.month()), 2) + "-"
         + padded(static_cast<unsigned>(date.day()), 2) + "T" + padded(time / 1h, 2) + ":"
         + padded(time / 1min % 60, 2) + ":" + padded(time / 1s % 60, 2) + "."
         + padded(time / 1ms % 1000, 3) + "Z";
}

duration length_of(const outcome& o) {
  auto last = o.ended.value_or(o.began);
  if (!o.ended)
    for (const auto& e : o.events)
      last = std::max(last, e.at);
  return std::max<duration>(last - o.began, 0s);
}

std::vector<const finding*> findings_in_order(const outcome& o) {
  std::vector<const finding*> out;
  out.reserve(o.findings.size());
  for (const auto& f : o.findings)
    out.push_back(&f);
  std::ranges::stable_sort(out, {}, [](const finding* f) {
    const bool broken = f->is == standing::broken;
    return std::tuple{!broken, f->is, broken ? f->at : instant{}};
  });
  return out;
}

const finding* first_break(const outcome& o) {
  const auto all = findings_in_order(o);
  return !all.empty() && all.front()->is == standing::broken ? all.front() : nullptr;
}

std::vector<const blow*> blows_before(const outcome& o, instant at) {
  constexpr std::size_t usual = 3;
  constexpr std::size_t most = 8;
  std::vector<const blow*> earlier;
  for (const auto& b : o.blows)
    if (b.skipped.empty() && b.at <= at)
      earlier.push_back(&b);
  std::ranges::stable_sort(earlier, {}, &blow::at);
  std::vector<const blow*> out;
  for (auto b = earlier.rbegin(); b != earlier.rend() && out.size() < most; ++b)
    if (out.size() < usual || (*b)->at + (*b)->what.lasts >= at)
      out.insert(out.begin(), *b);
  return out;
}

std::string headline(const outcome& o) {
  const auto count = [&](standing s) { return std::ranges::count(o.findings, s, &finding::is); };
  const auto scenario = "the scenario " + o.scenario;
  if (const auto* first = first_break(o)) {
    const auto more = count(standing::broken) - 1;
    return "Broken: " + first->invariant
           + (more > 0 ? " and " + std::to_string(more) + " more" : "") + " did not hold in "
           + scenario + ".";
  }
  if (o.verdict == verdict::running)
    return "Running: " + scenario + " has no verdict yet.";
  if (o.verdict != verdict::held)
    return (o.verdict == verdict::broken ? "Broken: " + scenario + " did not hold."
                                         : "Undecided: " + scenario + " has no verdict.");
  const auto held = count(standing::holds);
  const auto unchecked = count(standing::unchecked);
  return "Held: " + std::to_string(held) + (held == 1 ? " invariant" : " invariants") + " held in "
         + scenario + (unchecked > 0 ? "; " + std::to_string(unchecked) + " went unchecked." : ".");
}

std::vector<std::string> deeds(const outcome& o) {
  constexpr std::size_t most_reasons = 3;
  tally kinds;
  tally reasons;
  std::size_t done = 0;
  for (const auto& b : o.blows) {
    ++(b.skipped.empty() ? kinds[facts_of(b.what.kind).name] : reasons[b.skipped]);
    done += b.skipped.empty() ? 1U : 0U;
  }
  const auto took = span_text(std::chrono::round<std::chrono::seconds>(length_of(o)));
  auto first = (o.stopped ? "The run was stopped early. It took " : "The run took ") + took
               + " and did " + (done == 0 ? "no fault" : faults_text(done));
  std::string_view joint = ": ";
  for (auto [kind, n] : commonest_first(kinds))
    first.append(std::exchange(joint, ", ")).append(std::to_string(n)).append(" ").append(kind);
  std::vector<std::string> out{first + "."};
  auto skipped = o.blows.size() - done;
  for (auto [why, n] : commonest_first(reasons)) {
    if (out.size() > most_reasons)
      break;
    out.push_back("It skipped " + faults_text(n) + ": " + std::string{why} + ".");
    skipped -= n;
  }
  if (skipped > 0)
    out.push_back("It skipped " + faults_text(skipped) + " for other reasons.");
  return out;
}

std::string console_address(const outcome& o) {
  if (o.console.empty())
    return {};
  auto out = o.console + (o.console.ends_with('/') ? "chaos/" : "/chaos/") + o.id;
  if (const auto* first = first_break(o)) {
    const auto ms = std::max<duration>(first->at - o.began, 0s) / 1ms;
    out += "?at=" + std::to_string(ms / 1000) + "." + padded(ms % 1000, 3);
  }
  return out;
}

std::string markup(std::string_view text) {
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 8> escapes{
    {{"&", "&amp;"},
     {"<", "&lt;"},
     {">", "&gt;"},
     {"\"", "&quot;"},
     {"'", "&#39;"},
     {"\n", "&#10;"},
     {"\xef\xbf\xbe", "\\ufffe"}, // XML has no way to write these two
     {"\xef\xbf\xbf", "\\uffff"}}};
  const auto safe = printable(text);
  std::string out;
  for (std::string_view rest = safe; !rest.empty();) {
    const auto* found =
      std::ranges::find_if(escapes, [&](const auto& e) { return rest.starts_with(e.first); });
    out += found == escapes.end() ? rest.substr(0, 1) : found->second;
    rest.remove_prefix(found == escapes.end() ? 1 : found->first.size());
  }
  return out;
}

} // namespace troupe::chaos
