#include "tests/simulation/growth/verdict.hpp"

#include <algorithm>
#include <iomanip>
#include <ostream>
#include <set>

namespace troupe::sim::growth {
namespace {

struct count_kind {
  std::string_view name;
  double floor; // less growth per change does not matter; a deeper search tree causes as much
};
constexpr std::array<count_kind, std::tuple_size_v<cost>> count_kinds{
  {{"messages", 2}, {"visited", 10}, {"parsed", 4096}, {"allocated", 4096}}};

constexpr double most_growth = 1.5;
constexpr double idle_noise = 0.1; // timers drift, so two idle minutes differ by up to this share

double spent_in(const phase& p, const std::string& actor, std::size_t count) {
  auto found = p.spent.find(actor);
  return found == p.spent.end() ? 0 : static_cast<double>(found->second.at(count));
}

struct share {
  double value = 0;
  double noise = 0;
};

/// What a phase costs beyond the idle minute: per change, and per node if all must take part.
share share_of(const sample& s, std::size_t at, const std::string& actor, std::size_t count) {
  const auto& p = s.phases.at(at);
  auto idle = at == 0 ? 0 : spent_in(s.phases.front(), actor, count);
  auto units =
    static_cast<double>(std::max<std::size_t>(p.changes, 1) * (p.per_node ? s.nodes : 1));
  return {std::max(0.0, spent_in(p, actor, count) - idle) / units, idle * idle_noise / units};
}

} // namespace

std::vector<row> compare(const std::string& axis, const sample& small, const sample& large) {
  std::set<std::string> actors;
  for (const auto* s : {&small, &large})
    for (const auto& [actor, spent] : s->phases.back().spent)
      actors.insert(actor);
  std::vector<row> out;
  for (const auto& actor : actors)
    for (std::size_t at = 0; at < small.phases.size(); ++at)
      for (std::size_t count = 0; count < count_kinds.size(); ++count) {
        auto was = share_of(small, at, actor, count).value;
        auto [is, noise] = share_of(large, at, actor, count);
        const auto& kind = count_kinds.at(count);
        if (was > 0 || is > 0)
          out.push_back({actor, small.phases[at].name, axis, kind.name, was, is,
                         is - noise > was * most_growth && is - noise - was > kind.floor});
      }
  return out;
}

void print(std::ostream& to, const std::vector<row>& rows) {
  if (rows.empty())
    return;
  auto line = [&to](const row& r, const auto& small, const auto& large) {
    to << std::left << std::setw(50) << r.actor + ' ' << std::setw(9) << r.phase << std::setw(9)
       << r.axis << std::setw(9) << r.count << std::right << std::setw(13) << small << std::setw(13)
       << large << std::setw(8);
  };
  to << std::fixed << std::setprecision(1);
  line({"actor", "phase", "axis", "count"}, "small", "large");
  to << "factor" << '\n';
  for (const auto& r : rows) {
    line(r, r.small, r.large);
    if (r.small > 0)
      to << r.large / r.small;
    else
      to << "-";
    to << (r.offends ? " !\n" : "\n");
  }
}

} // namespace troupe::sim::growth
