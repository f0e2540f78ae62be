#include "actors/controllers/node_ipam/plan.hpp"

#include <nlohmann/json.hpp>

namespace troupe::node_ipam {
namespace {

/// Its first address in the upper bits, whatever the family.
__uint128_t start_of(const ip_range& r) {
  __uint128_t out = 0;
  for (const auto byte : r.base)
    out = (out << 8U) | byte;
  return out;
}

/// From the first address of a subnet of that prefix length to the one before the next subnet.
__uint128_t span_of(int bits) { return bits >= 128 ? 0 : ~__uint128_t{0} >> bits; }

} // namespace

void subnets::note(const std::string& cidr, bool taken) {
  const auto r = ip_range::parse(cidr);
  if (!r)
    return;
  auto& steps = steps_.at(static_cast<std::size_t>(r->family));
  auto step = [&](__uint128_t at, int by) {
    if ((steps[at] += by) == 0)
      steps.erase(at);
  };
  step(start_of(*r), taken ? 1 : -1);
  if (const auto behind = start_of(*r) + span_of(r->bits) + 1;
      behind != 0) // else its run has no end
    step(behind, taken ? -1 : 1);
}

std::optional<ip_range> subnets::first_free(const ip_range& all, int mask) const {
  if (mask < all.bits || mask > width_of(all.family))
    return std::nullopt;
  const auto span = span_of(mask);
  const auto last = start_of(all) + span_of(all.bits) - span; // where the last part starts
  auto from = start_of(all);
  std::int64_t covering = 0;
  for (const auto& [at, by] : steps_.at(static_cast<std::size_t>(all.family))) {
    if (covering == 0 && at > from + span)
      break;
    covering += by;
    if (covering != 0 || at <= from)
      continue;
    if (at > last) // a run ends
      return std::nullopt;
    from = (at + span) & ~span;
  }
  if (covering != 0)
    return std::nullopt;
  ip_range out{.family = all.family, .base = {}, .bits = mask};
  for (auto byte = out.base.rbegin(); byte != out.base.rend(); ++byte, from >>= 8U)
    *byte = static_cast<std::uint8_t>(from);
  return out;
}

bool waits(const std::string& first, const std::string& second,
           const std::vector<pod_range>& ranges) {
  return first.empty()
         || (second.empty() && ranges.size() > 1 && family_of(first) == family_of(ranges[0].cidr));
}

control::actions plan(const observed& o) {
  auto taken = o.taken;
  for (const auto& n : o.nodes) {
    taken.note(n.pod_cidr, true);
    taken.note(n.second_pod_cidr, true);
  }
  control::actions out;
  for (const auto& n : o.nodes) {
    if (n.meta.deleted || !waits(n.pod_cidr, n.second_pod_cidr, o.ranges))
      continue;
    auto has = n.pod_cidr.empty() ? std::vector<std::string>{} : std::vector{n.pod_cidr};
    const auto had = has.size();
    for (auto i = had; i < o.ranges.size() && has.size() == i; ++i) {
      const auto& [cidr, mask] = o.ranges[i];
      const auto all = ip_range::parse(cidr);
      if (const auto free = all ? taken.first_free(*all, mask) : std::nullopt)
        taken.note(has.emplace_back(free->cidr()), true);
      else
        out.push_back(control::emit{.about = control::at(control::of::nodes, n.meta),
                                    .api_version = "v1",
                                    .object_kind = "Node",
                                    .what = control::emit::kind::warning,
                                    .reason = "CIDRNotAvailable",
                                    .message = "no subnet of " + cidr + " is free"});
    }
    if (has.size() > had)
      out.push_back(control::patch{
        .at = control::exactly(control::of::nodes, n.meta),
        .body = nlohmann::json{{"spec", {{"podCIDR", has.front()}, {"podCIDRs", has}}}}.dump()});
  }
  return out;
}

} // namespace troupe::node_ipam
