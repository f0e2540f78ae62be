#include "actors/chaos/observers/processes/leaks.hpp"

#include "actors/chaos/model/span.hpp"

#include <algorithm>

namespace troupe::chaos::processes {
namespace {

constexpr std::size_t parts = 5, most_marks = 200;
constexpr std::uint64_t mebibyte = 1U << 20U;

// Growth that is no leak, by resource.
constexpr leaks::amounts steady_allowance{64 * mebibyte, 8, 6}; // with a trend
constexpr leaks::amounts any_allowance{512 * mebibyte, 256, 128};
constexpr leaks::amounts pod_allowance{mebibyte / 2, 4, 1}; // for each more actor of a node

std::uint64_t excess(std::uint64_t now, std::uint64_t before) {
  return now - std::min(now, before);
}

/// Clients decide how many connections they keep open, this run too.
leaks::amounts amounts_of(const seen_process& p) {
  return {p.memory, excess(p.descriptors, p.clients), p.threads};
}

} // namespace

std::string amount_text(leaks::resource r, std::uint64_t amount) {
  if (r == leaks::memory)
    return std::to_string(amount / mebibyte) + " MiB";
  return std::to_string(amount) + (r == leaks::threads ? " thread" : " descriptor")
         + (amount == 1 ? "" : "s");
}

leaks::mark leaks::merged(std::span<const mark> marks) {
  auto out = marks.front();
  for (const auto& m : marks.subspan(1)) {
    for (const auto r : {memory, descriptors, threads})
      out.least[r] = std::min(out.least[r], m.least[r]);
    out.actors = std::max(out.actors, m.actors);
    out.pictures += m.pictures;
    out.to = m.to;
  }
  return out;
}

void leaks::add(stretch& to, const mark& one) {
  auto& marks = to.marks;
  if (!marks.empty() && marks.back().pictures < to.width) {
    marks.back() = merged(std::array{marks.back(), one});
    return;
  }
  if (marks.size() == most_marks) {
    for (std::size_t i = 0; i < most_marks / 2; ++i)
      marks[i] = merged(std::span{marks}.subspan(2 * i, 2));
    marks.resize(most_marks / 2);
    to.width *= 2;
  }
  marks.push_back(one);
}

std::string leaks::rise(const life& l, std::span<const mark> marks, resource r, bool by_trend,
                        const seen_process* last) {
  std::array<mark, parts> part;
  std::array<std::uint64_t, parts> low{};
  for (std::size_t i = 0; i < parts; ++i) {
    const auto from = i * marks.size() / parts;
    part[i] = merged(marks.subspan(from, (i + 1) * marks.size() / parts - from));
    low[i] = part[i].least[r];
  }
  const auto grown = excess(low.back(), low.front());
  const auto kept =
    last == nullptr ? grown : std::min(grown, excess(amounts_of(*last)[r], low.front()));
  counted_.growth[r] = std::max(counted_.growth[r], kept);
  auto allowed = by_trend ? steady_allowance[r] : any_allowance[r];
  if (r == memory)
    allowed += by_trend ? low.front() / 4 : low.front();
  if (!l.master)
    allowed += pod_allowance[r] * excess(merged(part).actors, part.front().actors);
  // Two steps and some noise are no trend: each part has a third of an even share at least.
  auto rests = [grown](auto before, auto after) { return 12 * excess(after, before) < grown; };
  const bool steady = std::ranges::adjacent_find(low, rests) == low.end()
                      && 3 * (low.back() - low[parts / 2]) >= grown;
  if (kept <= allowed || (by_trend && !steady))
    return {};
  std::string all;
  for (const auto one : std::span{low}.first(parts - 1))
    all += std::to_string(r == memory ? one / mebibyte : one) + ", ";
  return "from " + span_text(part.front().from) + " to " + span_text(part.back().to)
         + ", the least that it held in each fifth of the time was " + all
         + amount_text(r, low.back()) + ". " + (by_trend ? "A steady rise" : "A rise")
         + " of up to " + amount_text(r, allowed) + " is allowed.";
}

std::optional<leaks::leak> leaks::judge(const std::string& name, const life& l,
                                        const seen_process* last) {
  constexpr std::array<const char*, 3> names{"memory", "descriptors", "threads"};
  for (const bool leads : {false, true}) {
    const std::span all{l.by_role[leads ? 1 : 0].marks};
    if (all.size() < parts)
      continue;
    const std::span warm{
      std::ranges::partition_point(all, [&](const mark& m) { return m.from < l.began + warm_up; }),
      all.end()};
    const bool trend = merged(all).pictures >= trend_pictures;
    const bool memory_trend =
      warm.size() >= parts && merged(warm).pictures >= trend_pictures_of_memory;
    ++counted_.stretches;
    counted_.trends += trend ? 1 : 0;
    counted_.memory_trends += memory_trend ? 1 : 0;
    for (const auto r : {memory, descriptors, threads}) {
      auto text = rise(l, all, r, false, last);
      if (text.empty() && (r == memory ? memory_trend : trend))
        text = rise(l, r == memory ? warm : all, r, true, last);
      const auto* role = !l.master ? ", " : leads ? ", as leader, " : ", as follower, ";
      if (!text.empty())
        return leak{name,
                    "The process " + name + " keeps " + names[r] + ". In one life" + role + text};
    }
  }
  return std::nullopt;
}

std::optional<leaks::leak> leaks::see(const picture& now, duration at) {
  std::optional<leak> out;
  for (const auto& p : now.processes) {
    if (!p.silent.empty() || p.memory == 0)
      continue;
    counted_.measured = true;
    const life fresh{.id = p.life, .master = p.master, .began = at};
    auto& l = lives_.try_emplace(p.name, fresh).first->second;
    if (l.id != p.life) {
      if (auto found = judge(p.name, l, nullptr))
        out = std::move(found);
      l = fresh;
    }
    // In its first seconds a process still opens what it will keep.
    if (p.faults.empty() && at >= l.began + 5s)
      add(l.by_role[p.name == now.leader ? 1 : 0], {amounts_of(p), p.actors.size(), 1, at, at});
  }
  return out;
}

std::optional<leaks::leak> leaks::close(const picture& last) {
  for (const auto& [name, l] : std::exchange(lives_, {})) {
    const auto* p = last.find(name);
    if (auto found =
          judge(name, l, p != nullptr && p->silent.empty() && p->life == l.id ? p : nullptr))
      return found;
  }
  return std::nullopt;
}

std::size_t leaks::size() const {
  std::size_t out = 0;
  for (const auto& [name, l] : lives_)
    out += l.by_role[0].marks.size() + l.by_role[1].marks.size();
  return out;
}

} // namespace troupe::chaos::processes
