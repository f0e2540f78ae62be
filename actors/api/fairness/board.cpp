#include "actors/api/fairness/board.hpp"

namespace troupe::fairness {
namespace {

constexpr std::string_view prefix = "apiserver_flowcontrol_";

void head(std::string& out, const char* name, const char* type) {
  out += "# TYPE " + std::string{prefix} + name + " " + type + "\n";
}

} // namespace

void board::set(const std::string& worker, const dispatcher& now, bool nominal) {
  told t{.levels = now.levels(), .counts = now.counts()};
  if (!nominal)
    for (auto& l : t.levels)
      l.nominal = 0;
  std::lock_guard guard{lock_};
  workers_[worker] = std::move(t);
}

std::string board::text() const {
  std::map<std::string, level_counts> levels;
  std::map<std::pair<std::string, std::string>, flow_counts> counts;
  {
    std::lock_guard guard{lock_};
    for (const auto& [name, t] : workers_) {
      for (const auto& l : t.levels) {
        auto& sum = levels[l.name];
        sum.nominal += l.nominal;
        sum.in_use += l.in_use;
        sum.running += l.running;
        sum.waiting += l.waiting;
      }
      for (const auto& [flow, c] : t.counts) {
        auto& sum = counts[flow];
        sum.dispatched += c.dispatched;
        for (const auto& [why, n] : c.rejected)
          sum.rejected[why] += n;
      }
    }
  }
  std::string out;
  auto gauge = [&](const char* name, auto value) {
    head(out, name, "gauge");
    for (const auto& [level, l] : levels)
      out += std::string{prefix} + name + "{priority_level=\"" + level + "\"} "
             + std::to_string(value(l)) + "\n";
  };
  gauge("nominal_limit_seats", [](const level_counts& l) { return l.nominal; });
  gauge("current_executing_seats", [](const level_counts& l) { return l.in_use; });
  gauge("current_executing_requests", [](const level_counts& l) { return l.running; });
  gauge("current_inqueue_requests", [](const level_counts& l) { return l.waiting; });
  auto labels = [](const auto& flow) {
    return "flow_schema=\"" + flow.first + "\",priority_level=\"" + flow.second + "\"";
  };
  head(out, "dispatched_requests_total", "counter");
  for (const auto& [flow, c] : counts)
    out += std::string{prefix} + "dispatched_requests_total{" + labels(flow) + "} "
           + std::to_string(c.dispatched) + "\n";
  head(out, "rejected_requests_total", "counter");
  for (const auto& [flow, c] : counts)
    for (const auto& [why, n] : c.rejected)
      out += std::string{prefix} + "rejected_requests_total{" + labels(flow) + ",reason=\"" + why
             + "\"} " + std::to_string(n) + "\n";
  return out;
}

} // namespace troupe::fairness
