#include "netd/proxy/iptables/rules.hpp"

#include "netd/proxy/holder.hpp"

#include <algorithm>
#include <cctype>

namespace troupe::netd::iptables {
namespace {

/// Whatever a stored object is called, it is one word of one rule.
std::string comment_match(std::string name) {
  constexpr std::size_t longest = 200;
  name.resize(std::min(name.size(), longest));
  for (auto& c : name)
    if (std::isalnum(static_cast<unsigned char>(c)) == 0
        && std::string_view{"/:.-"}.find(c) == std::string_view::npos)
      c = '_';
  return name.empty() ? "" : "-m comment --comment \"" + name + "\" ";
}

/// Those who may come return from it, and the others meet `target`.
rule_list guard_rules(const std::vector<std::string>& allowed, const char* target) {
  rule_list out;
  for (const auto& range : allowed)
    out.push_back(range_match("-s", range) + "-j RETURN");
  out.emplace_back("-m addrtype --src-type LOCAL -j RETURN");
  out.push_back(std::string{"-j "} + target);
  return out;
}

} // namespace

rules::side::side(chain_table of, ip_family family) : chains(std::move(of)) {
  for (const auto* root : door_chains)
    doors.emplace_back(root, family);
}

rules::rules(const proxy_options& o)
    : nat_(nat_table(), o.family)
    , filter_(filter_table(), o.family)
    , hairpin_(hairpin_chain, o.family) {
  set_options(o);
}

/// An endpoint that is sent to itself must see this node's address, or it would answer itself.
void rules::count_endpoints(const std::vector<endpoint>& some, int by) {
  for (const auto& e : some) {
    const place at{e.ip};
    if (const auto uses = endpoint_uses_[e.ip] += by; uses == 0) {
      endpoint_uses_.erase(e.ip);
      hairpin_.put(at, {});
    } else if (uses == by) {
      hairpin_.put(at, {range_match("-s", e.ip) + at.match() + "-j MASQUERADE"});
    }
  }
}

void rules::settle(const position& at) {
  static const wish nobody;
  const auto& [door, address, over, port] = at;
  const place where{address, over, port};
  auto& e = entrances_.at(at);
  const auto& [to, sticky_seconds, name] =
    e.wanted.empty() ? nobody : holder_among(e.wanted)->second;
  const auto change = to.endpoints.since(e.served);
  e.served = to.endpoints;
  count_endpoints(change.added, 1);
  count_endpoints(change.gone, -1);

  const auto lead = where.match() + comment_match(name) + "-j ";
  rule_list in_nat;
  rule_list in_filter;
  if (!address.empty() && !to.allowed.empty()) {
    e.guard = chain_name('G', e.picks.chain());
    nat_.chains.set(e.guard, guard_rules(to.allowed, "ACCEPT"));
    filter_.chains.set(e.guard, guard_rules(to.allowed, "DROP"));
    in_nat.push_back("-j " + e.guard);
    in_filter.push_back(lead + e.guard);
  } else if (!e.guard.empty()) {
    nat_.chains.erase(e.guard);
    filter_.chains.erase(e.guard);
    e.guard.clear();
  }
  if (e.wanted.empty()) {
    nat_.doors[door].put(where, {});
    filter_.doors[door].put(where, {});
    e.picks.erase(nat_.chains);
    entrances_.erase(at);
    return;
  }
  if (to.endpoints.empty()) {
    in_filter.push_back(lead + (to.drops ? "DROP" : refusal_chain));
    if (to.drops)
      in_nat.emplace_back("-j ACCEPT"); // as it is, and by no other way
  } else if (to.masquerade) {
    in_nat.push_back(std::string{"-j MARK --set-xmark "} + masquerade_mark);
  }
  e.picks.write(nat_.chains, std::move(in_nat), change, sticky_seconds);
  nat_.doors[door].put(where, {lead + e.picks.chain()});
  filter_.doors[door].put(where, std::move(in_filter));
}

void rules::put(const std::string& service, const std::vector<service_route>& routes) {
  std::set<position> now;
  for (const auto& r : routes)
    for (const auto& w : r.ways) {
      const position at{door_number(w), w.address, r.over, w.port};
      auto found = entrances_.find(at);
      if (found == entrances_.end()) {
        const auto subject =
          door_chains.at(door_number(w)) + place{w.address, r.over, w.port}.match();
        found = entrances_.emplace(at, entrance{{chain_name('W', subject), r.over}}).first;
      }
      found->second.wanted[service] = {w, r.sticky_seconds, r.name};
      now.insert(at);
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

void rules::found(std::string_view saved) {
  auto tables = read_saved(saved);
  for (auto* one : {&nat_.chains, &filter_.chains})
    one->found(std::move(tables[one->name()]));
}

std::vector<std::string> rules::take_scripts(std::size_t most_lines) {
  std::vector<std::string> out;
  hairpin_.write(nat_.chains);
  for (auto* one : {&nat_, &filter_}) { // filter refuses what nat has not translated
    for (auto& door : one->doors)
      door.write(one->chains);
    std::ranges::move(one->chains.scripts(most_lines), std::back_inserter(out));
    one->chains.applied();
  }
  return out;
}

std::string rules::changed_table(std::string_view saved) const {
  auto tables = read_saved(saved);
  for (const auto* one : {&nat_.chains, &filter_.chains})
    if (!one->was_given(tables[one->name()]))
      return one->name();
  return {};
}

std::vector<std::string> removal_scripts(std::string_view saved, std::size_t most_lines) {
  std::vector<std::string> out;
  auto tables = read_saved(saved);
  for (const auto* name : {"filter", "nat"}) {
    chain_table none{name, {}};
    none.found(std::move(tables[name]));
    std::ranges::move(none.scripts(most_lines), std::back_inserter(out));
  }
  return out;
}

} // namespace troupe::netd::iptables
