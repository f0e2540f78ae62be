#include "netd/proxy/nftables/elements.hpp"

#include "netd/proxy/holder.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

namespace troupe::netd {
namespace {

constexpr std::uint32_t least_number = 0x40000000;

/// As the type of `meta priority` writes numbers: the only field that can carry an endpoint from
/// one map to the next.
std::string as_number(std::uint32_t n) {
  std::array<char, 16> out{};
  std::snprintf(out.data(), out.size(), "%x:%x", n >> 16U, n & 0xffffU);
  return out.data();
}

std::string as_target(const endpoint& e) { return e.ip + " . " + std::to_string(e.port); }

void append_element(std::string& list, const std::string& key, const std::string& value) {
  list.append(list.empty() ? "" : ", ").append(key);
  if (!value.empty())
    list.append(" : ").append(value);
}

} // namespace

std::uint32_t affinity_number(const endpoint& e) {
  return least_number + std::hash<std::string>{}(as_target(e)) % least_number;
}

pick_chain nft_elements::wish::chain() const {
  return {.masquerade = to.masquerade,
          .sticky_seconds = sticky_seconds,
          .door = door_of(to).prefix,
          .over = over,
          .capacity = capacity_for(to.endpoints.size())};
}

void nft_elements::hold(const std::string& name, const std::string& key, std::string value,
                        int by) {
  auto& all = elements_[name];
  const auto [at, is_new] = all.try_emplace(key);
  auto& e = at->second;
  if (!lost_)
    touched_.try_emplace({name, key}, is_new ? std::nullopt : std::optional{e.value});
  e.value = std::move(value);
  e.holders += by;
  if (e.holders == 0)
    all.erase(at);
}

void nft_elements::need_chains(const wish& w) {
  if (w.to.endpoints.empty() || w.turn)
    return;
  auto chain = w.chain();
  chains_.insert(chain);
  chain.masquerade = false;
  chains_.insert(chain);
}

void nft_elements::hold_verdict(const std::string& key, const wish& w, int by) {
  const auto& to = w.to;
  if (w.turn && !w.turn->map.empty())
    hold(w.turn->map, key, w.turn->value, by);
  if (!to.endpoints.empty())
    hold(door_of(to).verdicts, key, "goto " + (w.turn ? w.turn->chain : w.chain().name()), by);
  else if (to.drops)
    hold(door_of(to).verdicts, key, "drop", by);
  else // nothing to translate to: the packet keeps its destination and is refused by the filter
    hold(to.address.empty() ? "refused" : "refused_services", key, {}, by);
  if (to.address.empty() || to.allowed.empty())
    return;
  hold("guarded", key, {}, by);
  const auto from = key + " . ";
  for (const auto& subnet : to.allowed)
    hold("allowed", from + subnet, {}, by);
}

void nft_elements::hold_id(const std::string& key, entrance& e, const endpoint& to, int by) {
  if (e.served->sticky_seconds == 0)
    return;
  auto number = by > 0 ? affinity_number(to) : e.number_of.extract(to).mapped();
  if (by > 0) {
    while (!e.numbers.insert(number).second)
      number = least_number + (number + 1) % least_number;
    e.number_of.emplace(to, number);
  } else {
    e.numbers.erase(number);
  }
  const std::string prefix = door_of(e.served->to).prefix;
  const auto id = key + " . " + as_number(number);
  hold(prefix + "known", id, {}, by);
  hold(prefix + "ids", id, as_target(to), by);
}

void nft_elements::hold_slot(const std::string& key, entrance& e, std::size_t slot, int by) {
  const auto& to = e.slots[slot];
  const bool sticky = e.served->sticky_seconds != 0;
  if (by > 0)
    e.slot_of.emplace(to, slot);
  else
    e.slot_of.erase(to);
  hold(slots_map(door_of(e.served->to).prefix, e.served->over, sticky),
       key + " . " + std::to_string(slot), sticky ? as_number(e.number_of.at(to)) : as_target(to),
       by);
}

void nft_elements::fill_slots(const std::string& key, entrance& e, const endpoint_set& with) {
  if (e.served->turn)
    return;
  auto change = with.since(e.served->to.endpoints);
  for (const auto& one : change.added)
    hold_id(key, e, one, 1);
  auto next = change.added.begin();
  for (const auto& one : change.gone) {
    const auto hole = e.slot_of.at(one);
    const auto last = e.slots.size() - 1;
    hold_slot(key, e, hole, -1);
    if (next != change.added.end()) {
      e.slots[hole] = std::move(*next++);
    } else {
      if (hole != last) {
        hold_slot(key, e, last, -1);
        e.slots[hole] = std::move(e.slots[last]);
      }
      e.slots.pop_back();
    }
    if (hole < e.slots.size())
      hold_slot(key, e, hole, 1);
    hold_id(key, e, one, -1);
  }
  for (; next != change.added.end(); ++next) {
    e.slots.push_back(std::move(*next));
    hold_slot(key, e, e.slots.size() - 1, 1);
  }
}

void nft_elements::offer(const std::string& key, entrance& e) {
  if (!e.wanted.empty()) {
    auto& [service, w] = *holder_among(e.wanted);
    w.turn = detour_->serve({service, key, w.to, w.over, w.sticky_seconds});
  } else if (e.served) {
    auto ended = e.served->to;
    ended.endpoints = {};
    detour_->serve({{}, key, ended, e.served->over, 0});
  }
}

void nft_elements::settle(const position& at) {
  auto& e = entrances_.at(at);
  const auto& key = at.second;
  if (detour_ != nullptr)
    offer(key, e);
  const wish* next = e.wanted.empty() ? nullptr : &holder_among(e.wanted)->second;
  if (e.served) {
    hold_verdict(key, *e.served, -1);
    if (next == nullptr || (next->sticky_seconds == 0) != (e.served->sticky_seconds == 0)
        || next->turn.has_value() != e.served->turn.has_value()) {
      fill_slots(key, e, {}); // with and without affinity they are in different maps
      e.served.reset();
    }
  }
  if (next == nullptr) {
    entrances_.erase(at);
    return;
  }
  if (!e.served)
    e.served.emplace(*next).to.endpoints = {};
  fill_slots(key, e, next->to.endpoints);
  e.served = *next;
  hold_verdict(key, *next, 1);
  need_chains(*next);
}

void nft_elements::put(const std::string& service, const std::vector<service_route>& routes) {
  std::set<position> now;
  for (const auto& r : routes)
    for (const auto& w : r.ways) {
      auto key = std::string{text(r.over)} + " . " + std::to_string(w.port);
      position at{door_of(w).prefix, w.address.empty() ? key : w.address + " . " + key};
      entrances_[at].wanted[service] = {w, r.sticky_seconds, r.over};
      now.insert(std::move(at));
    }
  for (const auto& at : now)
    settle(at);
  for (const auto& at : services_[service])
    if (!now.contains(at)) {
      entrances_.at(at).wanted.erase(service);
      settle(at);
    }
  if (now.empty())
    services_.erase(service);
  else
    services_[service] = std::move(now);
}

std::string nft_elements::change_script(const proxy_options& o) const {
  std::string out;
  for (const auto& chain : chains_) // plain ones first: others go on to them
    if (!shown_chains_.contains(chain))
      out += chain_script(o, chain);
  std::map<std::string, std::string> gone; // lists by map or set
  std::map<std::string, std::string> fresh;
  if (lost_)
    for (const auto& [name, all] : elements_)
      for (const auto& [key, e] : all)
        append_element(fresh[name], key, e.value);
  for (const auto& [at, shown] : touched_) {
    const auto& all = elements_.at(at.first);
    const auto now = all.find(at.second);
    if (now != all.end() && shown == now->second.value)
      continue;
    if (shown)
      append_element(gone[at.first], at.second, *shown);
    if (now != all.end())
      append_element(fresh[at.first], at.second, now->second.value);
  }
  // Verdicts lead to endpoints: take verdicts away first, add them last.
  auto scripts = [&](const char* order, const auto& lists, bool verdicts) {
    for (const auto& [name, list] : lists)
      if (is_verdict_map(name) == verdicts)
        out += order + (" element " + table_of(o)) + ' ' + name + " { " + list + " }\n";
  };
  scripts("delete", gone, true);
  scripts("delete", gone, false);
  scripts("add", fresh, false);
  scripts("add", fresh, true);
  return out;
}

nft_elements::maps nft_elements::shown() const {
  maps out;
  if (lost_)
    return out;
  for (const auto& [name, all] : elements_)
    for (const auto& [key, e] : all)
      out[name].emplace(key, e.value);
  for (const auto& [at, value] : touched_)
    if (value)
      out[at.first][at.second] = *value;
    else
      out[at.first].erase(at.second);
  std::erase_if(out, [](const auto& one) { return one.second.empty(); });
  return out;
}

void nft_elements::applied() {
  shown_chains_ = chains_;
  touched_.clear();
  lost_ = false;
}

void nft_elements::lost() {
  shown_chains_.clear();
  chains_.clear();
  for (const auto& [at, e] : entrances_)
    need_chains(*e.served);
  touched_.clear();
  lost_ = true;
}

} // namespace troupe::netd
