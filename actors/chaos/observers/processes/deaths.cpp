#include "actors/chaos/observers/processes/deaths.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace troupe::chaos::processes {
namespace {

// A supervisor gives up after more than so many deaths in so long (kernel::tolerance).
constexpr std::size_t tolerated = 10;
constexpr duration tolerance_span = 30s;

bool is_below(std::string_view path, std::string_view top) {
  return top.empty() || (path.starts_with(top) && path.substr(top.size()).starts_with('/'));
}

std::string_view parent_of(std::string_view path) {
  const auto slash = path.rfind('/');
  return path.substr(0, slash == std::string_view::npos ? 0 : slash);
}

/// A supervisor takes its children along, stops the siblings that must restart with the dead one,
/// and dies itself when it gives up. A neighbour with a reason of its own has crashed.
bool follows_from(const std::string& path, const std::string& why, const std::string& victim) {
  if (path == victim)
    return true;
  const bool by_supervisor =
    why == "it ended" || why.ends_with(": kill") || why.starts_with("gave up");
  return by_supervisor
         && (is_below(path, victim) || is_below(victim, path)
             || (parent_of(path) == parent_of(victim) && !parent_of(path).empty()));
}

/// The blows on the process, oldest first, that may have taken effect within the restart's time or
/// `earlier`.
std::vector<const blow*> blows_near(const restart& r, std::span<const blow> blows,
                                    duration earlier) {
  std::vector<const blow*> out;
  const auto from = r.after - deaths::reach - earlier;
  for (const auto& b : blows | std::views::reverse) {
    if (b.at + 2 * longest_fault < from)
      break;
    if (b.what.process == r.process && b.skipped.empty())
      out.push_back(&b);
  }
  std::ranges::reverse(out);
  // What holds up the process or one of its actors puts off the effect of a later fault.
  std::vector<const blow*> near;
  instant held{};
  for (const auto* b : out) {
    held = std::max(held, b->at + b->what.lasts);
    if (held >= from)
      near.push_back(b);
  }
  return near;
}

bool ends_process(const fault& f, const std::set<std::string>& vital) {
  if (f.kind == fault_kind::kill_actor)
    return f.actor.empty() || vital.contains(f.actor);
  return f.kind == fault_kind::kill_process || f.kind == fault_kind::power_off
         || f.kind == fault_kind::fail_sync;
}

} // namespace

void deaths::see_actors(const seen_process& p, known_process& known, instant at,
                        std::vector<restart>& out) {
  std::map<std::string_view, const seen_actor*> rows; // a scope and its supervisor share a path
  known.vital.clear();
  for (const auto& a : p.actors) {
    if (auto& row = rows[a.path]; row == nullptr || row->restarts < a.restarts)
      row = &a;
    if (a.vital)
      known.vital.insert(a.path);
  }
  for (const auto& [path, a] : rows) {
    auto& was = known.actors.try_emplace(a->path, known_actor{0, known.seen}).first->second;
    // A lower count began anew: its supervisor was started again, or its master leads again.
    if (a->restarts != was.restarts && a->restarts > 0 && known.seen != instant{})
      out.push_back({p.name, a->path, a->last_death, was.seen, at});
    was = {a->restarts, at};
  }
  // One that is missing may wait for a supervisor that is paused.
  std::erase_if(known.actors,
                [&](const auto& row) { return row.second.seen + longest_fault + reach < at; });
}

std::vector<restart> deaths::see(const picture& now, instant at) {
  std::vector<restart> out;
  for (const auto& p : now.processes) {
    if (!p.silent.empty())
      continue;
    auto& known = known_.try_emplace(p.name, known_process{.life = p.life}).first->second;
    if (std::exchange(known.life, p.life) != p.life) {
      out.push_back({.process = p.name, .after = known.seen, .before = at, .vital = known.vital});
      known.actors.clear();
    }
    see_actors(p, known, at, out);
    known.seen = at;
  }
  return out;
}

bool deaths::explain(const restart& r, std::span<const blow> blows) {
  auto kills_actor = [](const blow* b) { return b->what.kind == fault_kind::kill_actor; };
  const auto near = blows_near(r, blows, 0s);
  if (r.actor)
    return std::ranges::any_of(near, [&](const blow* b) {
      return kills_actor(b) && follows_from(*r.actor, r.why, b->what.actor);
    });
  auto& known = known_.at(r.process);
  for (const auto* b : near)
    if (ends_process(b->what, r.vital) && known.spent.insert(b->number).second)
      return true;
  return std::cmp_greater(std::ranges::count_if(blows_near(r, blows, tolerance_span), kills_actor),
                          tolerated);
}

std::size_t deaths::size() const {
  std::size_t out = 0;
  for (const auto& [name, p] : known_)
    out += p.actors.size();
  return out;
}

} // namespace troupe::chaos::processes
