#include "netd/proxy/userspace/backends.hpp"

#include <algorithm>

namespace troupe::netd::userspace {
namespace {

peer peer_of(const endpoint& e) {
  return {ip_range::parse_address(e.ip).value_or(ip_range{}), e.port};
}

/// FNV-1a, mixed once more. The same in every version.
std::size_t hash_of(const ip_range& address, std::uint16_t port) {
  std::uint64_t out = 0xcbf29ce484222325U ^ port;
  for (const auto byte : address.base)
    out = (out ^ byte) * 0x100000001b3U;
  return ((out ^ out >> 32U) * 0x9e3779b97f4a7c15U) >> 32U;
}

} // namespace

void backends::change(const way_change& c) {
  const std::pair at{c.over, peer_of(c.at)};
  auto& way = ways_[at];
  way.masquerade = c.masquerade;
  way.sticky_seconds = c.sticky_seconds;
  auto& all = way.endpoints;
  for (const auto& one : c.gone) {
    const auto found = std::ranges::equal_range(all, peer_of(one));
    all.erase(found.begin(), found.end());
  }
  for (const auto& one : c.added) {
    const auto added = peer_of(one);
    all.insert(std::ranges::lower_bound(all, added), added);
  }
  if (all.empty())
    ways_.erase(at);
}

backends::served* backends::way_of(const flow& f) {
  auto found = ways_.find({f.over, f.to});
  if (found == ways_.end())
    found = ways_.find({f.over, {{}, f.to.port}});
  return found == ways_.end() ? nullptr : &found->second;
}

bool backends::leads_to(const flow& f, const peer& endpoint) {
  const auto* way = way_of(f);
  return way != nullptr && std::ranges::binary_search(way->endpoints, endpoint);
}

std::optional<peer> backends::choose(served& way, const flow& f, const std::vector<peer>& tried,
                                     duration now) {
  const auto is_new = [&](const peer& p) { return std::ranges::count(tried, p) == 0; };
  const bool sticky = way.sticky_seconds != 0;
  if (const auto had = clients_.find({f.over, f.to, f.client.address});
      sticky && had != clients_.end() && had->second.until > now && is_new(had->second.endpoint)
      && leads_to(f, had->second.endpoint))
    return had->second.endpoint;
  auto first = way.turn;
  if (sticky || f.over == protocol::udp)
    first = hash_of(f.client.address, sticky ? std::uint16_t{0} : f.client.port);
  for (const bool with_suspects : {false, true})
    for (auto at = first; at < first + way.endpoints.size(); ++at) {
      const auto& one = way.endpoints[at % way.endpoints.size()];
      const auto suspect = suspects_.find(one);
      if (is_new(one) && (with_suspects || suspect == suspects_.end() || suspect->second <= now)) {
        way.turn = at % way.endpoints.size() + 1;
        return one;
      }
    }
  return std::nullopt;
}

std::optional<backends::choice> backends::pick(const flow& f, const std::vector<peer>& tried,
                                               duration now) {
  auto* way = way_of(f);
  const auto chosen = way == nullptr ? std::nullopt : choose(*way, f, tried, now);
  if (!chosen)
    return std::nullopt;
  if (way->masquerade || !pods_.holds(f.client.address) || chosen->address == f.client.address)
    return choice{*chosen, std::nullopt};
  auto from = f.client.address;
  from.base.front() = shadow_.base.front();
  return choice{*chosen, from};
}

void backends::succeeded(const flow& f, const peer& endpoint, duration now) {
  suspects_.erase(endpoint);
  const auto* way = way_of(f);
  const std::tuple who{f.over, f.to, f.client.address};
  if (way != nullptr && way->sticky_seconds != 0
      && (clients_.size() < most_remembered || clients_.contains(who)))
    clients_[who] = {endpoint, now + std::chrono::seconds{way->sticky_seconds}};
}

void backends::sweep(duration now) {
  std::erase_if(suspects_, [&](const auto& one) { return one.second <= now; });
  std::erase_if(clients_, [&](const auto& one) { return one.second.until <= now; });
}

} // namespace troupe::netd::userspace
