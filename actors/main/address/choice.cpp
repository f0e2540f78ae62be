#include "actors/main/address/choice.hpp"

#include "config/base/ip_range.hpp"

#include <algorithm>
#include <array>
#include <sstream>

namespace troupe::address {
namespace {

constexpr std::size_t most_sightings = 64;

bool is_lasting(const host::assigned& a) { return a.lifetime > virtual_lifetime; }

/// The bridges of pods, containers and virtual machines lead to no other machine.
bool is_inner(const std::string& interface) {
  constexpr std::array names{"cbr0",   "troupe-udp", "cni",   "docker", "br-",
                             "podman", "virbr",      "lxcbr", "lxdbr"};
  return std::ranges::any_of(names, [&](const char* n) { return interface.starts_with(n); });
}

/// Lower is better. None: it does not replace `last`, or not yet.
std::optional<int> rank(const host::assigned& a, const sighting& last, const machine& now,
                        duration missing_for) {
  bool same_family = host::in_subnet(a.address, {last.address, 0, {}});
  bool same_subnet = host::in_subnet(a.address, {last.address, last.prefix, {}});
  if (!same_family || !is_lasting(a) || !a.running || a.passing
      || a.address.starts_with("169.254.")) // what a machine gives itself while DHCP is silent
    return std::nullopt;
  if (a.interface == last.interface)
    return (same_subnet ? 0 : 2) + (a.secondary ? 1 : 0);
  if (is_inner(a.interface))
    return std::nullopt;
  if (same_subnet)
    return a.secondary ? 5 : 4;
  if (last.by_default && a.address == now.default_source && missing_for >= long_absence)
    return 6;
  return std::nullopt;
}

} // namespace

history read_history(std::string_view text) {
  history out;
  std::istringstream lines{std::string{text}};
  for (std::string line; out.size() < most_sightings && std::getline(lines, line);) {
    std::istringstream words{line};
    sighting one;
    std::string route;
    if (!(words >> one.address >> one.prefix >> one.interface >> route)
        || !host::in_subnet(one.address, {one.address, 0, {}}))
      continue;
    one.by_default = route == "default";
    out.push_back(std::move(one));
  }
  return out;
}

std::string text_of(const history& all) {
  std::string out;
  for (const auto& one : all)
    out += one.address + " " + std::to_string(one.prefix) + " "
           + one.interface + (one.by_default ? " default\n" : " other\n");
  return out;
}

history with_newest(history all, sighting now) {
  if (!all.empty() && all.front().interface == now.interface) // routes come after addresses
    now.by_default |= all.front().by_default;
  std::erase_if(all, [&](const sighting& one) { return one.address == now.address; });
  all.insert(all.begin(), std::move(now));
  if (all.size() > most_sightings)
    all.erase(all.end() - 2);
  return all;
}

std::optional<sighting> sight(const std::string& address, const machine& now) {
  auto found = std::ranges::find_if(now.addresses, [&](const host::assigned& a) {
    return is_lasting(a) && host::in_subnet(address, {a.address, 128, {}});
  });
  if (found == now.addresses.end())
    return std::nullopt;
  auto source = std::ranges::find(now.addresses, now.default_source, &host::assigned::address);
  return sighting{address, found->prefix, found->interface,
                  source != now.addresses.end() && source->interface == found->interface};
}

std::string second_address(const std::string& address, const std::string& current,
                           const machine& now) {
  const auto own = sight(address, now);
  const host::assigned* best = nullptr;
  auto order = [](const host::assigned& a) { // those without an end first
    return std::pair{a.lifetime != host::assigned{}.lifetime, ip_range::parse(a.address)};
  };
  for (const auto& a : now.addresses) {
    if (!own || a.interface != own->interface || family_of(a.address) == family_of(address))
      continue;
    if (a.address == current)
      return current;
    if (is_lasting(a) && !a.passing && !a.secondary && !a.address.starts_with("169.254.")
        && (best == nullptr || order(a) < order(*best)))
      best = &a;
  }
  return best == nullptr ? std::string{} : best->address;
}

choice choose(const std::string& address, const history& past, const machine& now,
              duration missing_for) {
  using verdict = choice::verdict;
  if (auto here = sight(address, now))
    return {verdict::here, *here};
  if (std::ranges::count(past, address, &sighting::address) == 0)
    return {verdict::foreign};
  if (auto successor = sight(past.front().address, now)) // chosen earlier
    return {verdict::take, *successor};
  if (missing_for < short_absence)
    return {verdict::wait};
  choice out{verdict::lost};
  std::optional<int> best;
  for (const auto& a : now.addresses) {
    auto place = rank(a, past.front(), now, missing_for);
    auto next = sight(a.address, now);
    if (place && next && (!best || *place < *best)) {
      best = place;
      out = {verdict::take, *next};
    }
  }
  return out;
}

} // namespace troupe::address
