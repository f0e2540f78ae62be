#include "netd/podnet/roster.hpp"

#include "config/base/effort.hpp"
#include "config/base/printable.hpp"

#include <algorithm>

namespace troupe::netd {

const ip_range* first_in(ip_family family, const std::vector<ip_range>& all) {
  const auto found = std::ranges::find(all, family, &ip_range::family);
  return found == all.end() ? nullptr : &*found;
}

bool any_holds(const std::vector<ip_range>& all, const ip_range& part) {
  return std::ranges::any_of(all, [&](const ip_range& one) { return one.holds(part); });
}

std::optional<ip_range> machine_address(const std::string& text) {
  static const auto unfit = [] {
    std::vector<ip_range> out;
    for (const auto* range : {"0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/4", "255.255.255.255", "::/80",
                              "fe80::/10", "ff00::/8"})
      out.push_back(ip_range::parse(range).value());
    return out;
  }();
  const auto out = ip_range::parse_address(text);
  return out && !any_holds(unfit, *out) ? out : std::nullopt;
}

result<std::vector<ip_range>> read_pod_ranges(const std::vector<std::string>& texts) {
  std::vector<ip_range> out;
  for (const auto& text : texts) {
    const auto range = ip_range::parse(text);
    if (!range || range->bits == 0 || first_in(range->family, out) != nullptr)
      return failure{.reason = reason::invalid,
                     .message = "the pod range '" + printable_line(text)
                                + "' cannot be used: give at most one network of each IP family, "
                                  "such as 10.244.0.0/16"};
    out.push_back(*range);
  }
  if (out.empty())
    return failure{.reason = reason::invalid, .message = "there is no pod range: set clusterCIDR"};
  return out;
}

checked_node roster::checked(const carried_node& given) const {
  checked_node out{.lives = given.lives};
  for (const auto& text : given.addresses)
    if (auto one = machine_address(text); one && first_in(one->family, out.addresses) == nullptr)
      out.addresses.push_back(*one);
  for (const auto& text : given.pod_cidrs)
    if (auto one = ip_range::parse(text);
        one && any_holds(ranges_, *one) && first_in(one->family, out.subnets) == nullptr)
      out.subnets.push_back(*one);
  return out;
}

bool roster::put(const std::string& name, const std::optional<carried_node>& now,
                 const listener& tell) {
  effort::visited();
  auto next = now ? checked(*now) : checked_node{};
  const auto known = others_.find(name);
  if (known == others_.end() ? !now : now && known->second == next)
    return false;
  if (known != others_.end()) {
    if (tell)
      tell(name, known->second, -1);
    others_.erase(known);
  }
  if (now) {
    const auto& kept = others_[name] = std::move(next);
    if (tell)
      tell(name, kept, 1);
  }
  return true;
}

bool roster::apply(const carried_changes& changes, const listener& tell) {
  const auto before = std::exchange(self_, checked(changes.self));
  bool changed = before != self_;
  if (changes.whole) {
    changed |= !std::exchange(known_, true);
    for (auto at = others_.begin(); at != others_.end();)
      if (const auto name = (at++)->first; !changes.nodes.contains(name))
        changed |= put(name, std::nullopt, tell);
  }
  for (const auto& [name, now] : changes.nodes)
    changed |= put(name, now, tell);
  return changed;
}

} // namespace troupe::netd
