#include "actors/chaos/observers/data/ledger.hpp"

#include "actors/chaos/model/span.hpp"

#include <bit>

namespace troupe::chaos::data {
namespace {

constexpr std::string_view kept_prefix = "kept-";

void remember(std::set<std::uint64_t>& values, std::uint64_t value) {
  constexpr std::size_t most = 10'000;
  values.insert(value);
  if (values.size() > most)
    values.erase(values.begin());
}

breach done_after_all(const std::string& name, std::uint64_t value) {
  return {"The write of " + std::to_string(value) + " to the ConfigMap " + name
            + " was refused as not done, but it was done.",
          name};
}

std::string holding(const item& one) {
  return "the value " + std::to_string(one.value) + " at version " + std::to_string(one.version);
}

} // namespace

std::optional<ledger::change> ledger::begin(std::uint64_t value, random_source& random) {
  if (const auto drawn = random.below(std::max(entries_.size(), usual_size));
      drawn < entries_.size()) {
    auto& e = std::next(entries_.begin(), static_cast<std::ptrdiff_t>(drawn))->second;
    if (!e.next && !e.stays && e.is.value != 0) {
      e.next = random.chance(1, entries_.size() < usual_size ? 4 : 2) ? 0 : value;
      return change{e.is, *e.next};
    }
    // Only one that is in doubt makes way for another.
    if (!e.doubted || entries_.size() >= largest_size)
      return std::nullopt;
  }
  const item fresh{.name = std::string{kept_prefix} + std::to_string(++names_)};
  entries_.emplace(fresh.name,
                   entry{.is = fresh, .stays = std::has_single_bit(names_), .next = value});
  return change{fresh, value};
}

void ledger::end(const std::string& name, fate how, std::uint64_t version, duration now) {
  auto& e = entries_.at(name);
  if (how == fate::unknown) {
    e.doubted = now;
    return;
  }
  if (how == fate::done) {
    ++(e.is.value == 0 ? counted_.creates : *e.next == 0 ? counted_.deletes : counted_.updates);
    e.is = {name, *e.next == 0 ? 0 : version, *e.next};
    e.since = now;
  }
  e.next.reset();
  if (how == fate::not_done && e.is.value == 0)
    entries_.erase(name);
}

judgement ledger::compare(entry& e, const item& found, duration asked, duration now) {
  if (e.since > asked) // the list may be older than what is known
    return std::nullopt;
  if (found == e.is) {
    if (e.doubted && asked - *e.doubted > longest_doubt)
      e = {.is = e.is, .since = e.since, .stays = e.stays};
    return std::nullopt;
  }
  if (e.next == found.value) {
    if (e.doubted)
      e = {.is = found, .since = now, .stays = e.stays};
    return std::nullopt;
  }
  const auto known = e.is.value != 0 ? "had " + holding(e.is) : "was not there";
  const auto listed = found.value != 0 ? "has " + holding(found) : "lacks it";
  return breach{"The ConfigMap " + found.name + " " + known + ", as the cluster said at "
                  + span_text(e.since) + ". A list that was asked for at " + span_text(asked) + " "
                  + listed + ".",
                found.name};
}

judgement ledger::look(const listing& found, duration asked, duration now) {
  ++counted_.lists;
  for (const auto& [name, one] : found.items)
    if (name.starts_with(kept_prefix) && !entries_.contains(name))
      return breach{"The ConfigMap " + name + " has " + holding(one)
                      + ", although its deletion was acknowledged or its creation refused.",
                    name};
  for (auto& [name, e] : entries_) {
    const auto listed = found.items.find(name);
    if (auto wrong =
          compare(e, listed == found.items.end() ? item{.name = name} : listed->second, asked, now))
      return wrong;
  }
  std::erase_if(entries_, [&](const auto& row) {
    const auto& e = row.second;
    return e.is.value == 0 && !e.next && e.since <= asked;
  });
  return std::nullopt;
}

judgement ledger::refused(const std::string& name, std::uint64_t value) {
  ++counted_.refused;
  if (value == 0)
    return std::nullopt;
  remember(refused_, value);
  return seen_.contains(value) ? judgement{done_after_all(name, value)} : std::nullopt;
}

judgement ledger::seen(const item& one) {
  remember(seen_, one.value);
  return refused_.contains(one.value) ? judgement{done_after_all(one.name, one.value)}
                                      : std::nullopt;
}

} // namespace troupe::chaos::data
