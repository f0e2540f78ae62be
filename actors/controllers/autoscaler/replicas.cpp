#include "actors/controllers/autoscaler/replicas.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace troupe::autoscaler {
namespace {

constexpr duration warming_up = 5min; // after its start a pod's CPU counts only while it is ready
constexpr duration first_readiness =
  30s; // unready since so soon after its start: it never was ready
constexpr auto no_pods = "no pods returned by selector while calculating replica count";

std::int64_t rounded_up(double count) {
  constexpr double most = std::numeric_limits<std::int32_t>::max();
  return static_cast<std::int64_t>(std::clamp(std::ceil(count), 0.0, most));
}

bool tolerated(double ratio, const workload& w) {
  return 1 - w.tolerance_down <= ratio && ratio <= 1 + w.tolerance_up;
}

/// Whether its use of the processor may be that of starting.
bool is_starting(const pod& p, const sample& s, instant now) {
  if (p.ready.empty() || !p.started)
    return true;
  if (now < *p.started + warming_up)
    return p.ready == "False" || s.since < p.ready_changed;
  return p.ready == "False" && p.ready_changed < *p.started + first_readiness;
}

result<double> request_of(const pod& p, const metric& m) {
  if (m.at != metric::aim::utilization)
    return 0.0;
  if (auto own = p.own_requests.find(m.name); m.container.empty() && own != p.own_requests.end())
    return own->second;
  double sum = 0;
  for (const auto& [container, requests] : p.requests) {
    if (!m.container.empty() && container != m.container)
      continue;
    auto found = requests.find(m.name);
    if (found == requests.end())
      return trouble("missing request for " + m.name + " in container " + container + " of Pod "
                     + p.name);
    sum += found->second;
  }
  return sum;
}

/// Some pods together.
struct tally {
  double pods = 0;
  double used = 0;
  double requested = 0;

  void add(const tally& more) {
    pods += more.pods;
    used += more.used;
    requested += more.requested;
  }
  double average() const { return std::trunc(used / pods); }
  /// In the unit of the metric's target.
  double level(const metric& m) const {
    return m.at == metric::aim::utilization ? std::trunc(used * 100 / requested) : average();
  }
};

struct census {
  tally measured;
  tally missing;
  tally starting;
};

result<census> count_pods(const metric& m, const samples& values, const workload& w) {
  census out;
  auto is_cpu = m.of_resource() && m.name == "cpu";
  for (const auto& p : w.pods) {
    if (p.deleted || p.phase == "Failed" || p.phase == "Succeeded")
      continue;
    OR_RETURN(auto request, request_of(p, m));
    auto found = values.find(p.name);
    auto known = found != values.end();
    if (p.phase == "Pending" || (known && is_cpu && is_starting(p, found->second, w.now)))
      out.starting.add({1, 0, request});
    else if (known)
      out.measured.add({1, found->second.value, request});
    else
      out.missing.add({1, 0, request});
  }
  return out;
}

/// On the way up pods in doubt count as idle; on the way down those without a value as busy.
std::int64_t replicas_for(const metric& m, census c, const workload& w) {
  auto all = c.measured;
  auto rises = all.level(m) > m.target;
  if (rises)
    all.add(c.starting);
  else if (m.at == metric::aim::utilization)
    c.missing.used = c.missing.requested * std::max(100.0, m.target) / 100;
  else
    c.missing.used = c.missing.pods * m.target;
  all.add(c.missing);
  auto ratio = all.level(m) / m.target;
  if (tolerated(ratio, w) || rises != (ratio > 1))
    return w.replicas;
  auto wanted = rounded_up(all.level(m) * all.pods / m.target);
  if (all.pods == c.measured.pods)
    return wanted;
  return rises ? std::max(wanted, w.replicas) : std::min(wanted, w.replicas);
}

} // namespace

result<proposal> propose(const metric& m, const samples& values, const workload& w) {
  if (w.pods.empty())
    return trouble(no_pods);
  OR_RETURN(auto c, count_pods(m, values, w));
  if (c.measured.pods == 0)
    return trouble("did not receive metrics for targeted pods (pods might be unready)");
  proposal out{.current = c.measured.average()};
  if (m.at == metric::aim::utilization) {
    if (c.measured.requested <= 0)
      return trouble("the pods request 0 of " + m.name + ": no percentage can be made of that");
    out.utilization = rounded_up(c.measured.level(m));
  }
  out.replicas = replicas_for(m, c, w);
  return out;
}

result<proposal> propose(const metric& m, double value, const workload& w) {
  if (m.at == metric::aim::average) {
    auto each = value / static_cast<double>(std::max<std::int64_t>(w.running, 1));
    // Not `running`, which counts the surge of a rollout too.
    auto stays = tolerated(value / static_cast<double>(w.replicas) / m.target, w);
    return proposal{stays ? w.replicas : rounded_up(value / m.target), std::ceil(each)};
  }
  if (tolerated(value / m.target, w))
    return proposal{w.replicas, value};
  if (w.pods.empty())
    return trouble(std::string{"unable to calculate ready pods: "} + no_pods);
  auto ready = std::ranges::count_if(
    w.pods, [](const pod& p) { return p.phase == "Running" && p.ready == "True"; });
  return proposal{rounded_up(value * static_cast<double>(ready) / m.target), value};
}

} // namespace troupe::autoscaler
