#include "actors/bench/race.hpp"

#include <algorithm>
#include <array>
#include <iomanip>
#include <sstream>

namespace troupe::bench {
namespace {

double quotient(double a, double b) { return b > 0 ? a / b : 0; }
double pss_mib(const row& r) { return static_cast<double>(r.pss_bytes) / (1 << 20); }

double figure_of(const row& r, std::string_view name) {
  for (const auto& [its_name, figure] : r.more)
    if (its_name == name)
      return figure;
  return 0;
}

/// Three digits or more; "-" for no figure.
std::string digits(double value, std::string_view unit = {}) {
  if (value <= 0)
    return "-";
  const int decimals = value >= 100 ? 0 : value >= 10 ? 1 : value >= 1 ? 2 : 3;
  std::ostringstream out;
  out << std::fixed << std::setprecision(decimals) << value << unit;
  return out.str();
}

std::string headline_text(const row& r) {
  if (r.judged_by == headline::memory)
    return digits(pss_mib(r), " MiB");
  return r.judged_by == headline::rate ? digits(r.ops_per_s, " /s") : digits(r.p50_ms, " ms");
}

std::string remarks_on(const row& r) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(0);
  if (r.cut_off > 0)
    out << "  cut off in " << r.cut_off << " of " << std::max<std::size_t>(r.runs.size(), 1)
        << " runs: " << figure_of(r, "operations") << " of " << figure_of(r, "operations_wanted")
        << " in " << digits(r.seconds, " s");
  if (r.errors > 0)
    out << "  " << r.errors << " errors";
  return out.str();
}

void race_line(std::ostream& out, const std::array<std::string, 7>& cells,
               const std::string& remarks = {}) {
  out << std::left << std::setw(18) << cells[0] << std::setw(11) << cells[1] << std::right;
  for (std::size_t i = 2; i < cells.size(); ++i)
    out << std::setw(13) << cells[i];
  out << remarks << "\n";
}

} // namespace

void note_operations(row& in, std::uint64_t done, std::uint64_t wanted) {
  const auto count = static_cast<double>(done);
  in.ops_per_s = quotient(count, in.seconds);
  in.cut_off = done < wanted ? 1 : 0;
  in.more.insert(in.more.end(), {{"operations", count},
                                 {"operations_wanted", static_cast<double>(wanted)},
                                 {"cpu_ms_per_op", quotient(1000 * in.cpu_s, count)},
                                 {"client_ms_per_op", quotient(1000 * in.client_cpu_s, count)},
                                 {"cores", quotient(in.cpu_s, in.seconds)}});
}

void note_ratios(row& ours, const row& theirs) {
  const auto memory_times = quotient(pss_mib(theirs), pss_mib(ours));
  auto times = memory_times;
  if (ours.judged_by == headline::rate)
    times = quotient(ours.ops_per_s, theirs.ops_per_s);
  if (ours.judged_by == headline::delay)
    times = quotient(theirs.p50_ms, ours.p50_ms);
  const auto* cpu = ours.judged_by == headline::memory ? "cores" : "cpu_ms_per_op";
  const auto cpu_times = quotient(figure_of(theirs, cpu), figure_of(ours, cpu));
  ours.more.insert(ours.more.end(),
                   {{"times", times}, {"cpu_times", cpu_times}, {"memory_times", memory_times}});
}

std::string race_text(const std::vector<row>& rows) {
  std::ostringstream out;
  for (const auto& r : rows)
    if (r.name == rows.front().name)
      out << r.system << " " << r.version << "\n";
  out << "\n";
  race_line(out, {"CASE", "SYSTEM", "RESULT", "CLIENT MS/OP", "CPU MS/OP", "CORES", "PSS MIB"});
  const row* before = nullptr;
  for (const auto& r : rows) {
    const bool is_peer = before != nullptr && before->name == r.name;
    race_line(out,
              {is_peer ? "" : r.name, r.system, headline_text(r),
               digits(figure_of(r, "client_ms_per_op")), digits(figure_of(r, "cpu_ms_per_op")),
               digits(figure_of(r, "cores")), digits(pss_mib(r))},
              remarks_on(r));
    if (is_peer) {
      const auto cpu = digits(figure_of(*before, "cpu_times"));
      const bool idle = r.judged_by == headline::memory;
      race_line(out, {"", "times", digits(figure_of(*before, "times")), "", idle ? "" : cpu,
                      idle ? cpu : "", digits(figure_of(*before, "memory_times"))},
                before->cut_off + r.cut_off > 0 ? "  of runs that were cut off" : "");
    }
    before = &r;
  }
  return out.str();
}

} // namespace troupe::bench
