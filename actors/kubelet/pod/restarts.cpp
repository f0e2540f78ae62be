#include "actors/kubelet/pod/restarts.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::kubelet {

namespace {

std::uint32_t round_of(const runtime::container_status& c) {
  std::uint32_t out = 0;
  if (auto found = c.labels.find(round_label); found != c.labels.end())
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), out);
  return out;
}

/// A sidecar that was stopped because the pod's work was done starts nothing over.
bool outlived_the_work(const pod& p, const runtime::pod_state& seen, instant finished) {
  auto ended_later = [&](const container& c) {
    const auto* last = latest(seen, c.name);
    return !is_sidecar(c) && last != nullptr && last->finished > finished;
  };
  return is_over(p, seen, {}) && std::ranges::none_of(p.init, ended_later)
         && std::ranges::none_of(p.containers, ended_later);
}

bool ends_the_round(const pod& p, const runtime::pod_state& seen, const container& c) {
  const auto* last = latest(seen, c.name);
  if (last == nullptr || last->superseded || last->state != runtime::container_state::exited)
    return false;
  const auto* rule = rule_for(c, last->exit_code);
  return rule != nullptr && rule->all && !outlived_the_work(p, seen, last->finished);
}

} // namespace

const restart_rule* rule_for(const container& c, std::int32_t exit_code) {
  for (const auto& rule : c.restart_rules)
    if ((std::ranges::count(rule.codes, exit_code) != 0) == rule.listed)
      return &rule;
  return nullptr;
}

std::uint32_t mark_rounds(const pod& p, runtime::pod_state& seen, const memory& known) {
  auto mark_before = [&](std::uint32_t first) {
    for (auto& c : seen.containers)
      c.superseded =
        round_of(c) < first && std::ranges::count(p.ephemeral, c.name, &container::name) == 0;
  };
  std::uint32_t out = 0;
  for (const auto& c : seen.containers)
    out = std::max(out, round_of(c));
  mark_before(out);
  auto ends = [&](const container& c) { return ends_the_round(p, seen, c); };
  if (!p.meta.deleted && !known.ended
      && (std::ranges::any_of(p.init, ends) || std::ranges::any_of(p.containers, ends)))
    mark_before(++out);
  return out;
}

} // namespace troupe::kubelet
