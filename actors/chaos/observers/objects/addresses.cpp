#include "actors/chaos/observers/objects/addresses.hpp"

namespace troupe::chaos::objects {
namespace {

constexpr std::string_view pod_address = "pod address ";

/// In the words of a sentence.
std::set<std::string> claims_of(const seen_ptr& o) {
  std::set<std::string> out;
  if (!o)
    return out;
  if (o->kind == kind::node && !o->node().subnet.empty())
    out.insert("pod subnet " + o->node().subnet);
  if (o->kind == kind::service) {
    if (!o->service().cluster_ip.empty())
      out.insert("cluster IP " + o->service().cluster_ip);
    for (const auto& p : o->service().ports)
      if (p.node_port != 0)
        out.insert("node port " + std::to_string(p.node_port) + '/' + p.protocol);
  }
  if (o->kind == kind::pod && o->active() && o->pod().runs()) {
    const auto& p = o->pod();
    if (!p.ip.empty()) // simulated runtimes all count from the same address
      out.insert(std::string{pod_address} + p.ip + (p.simulated() ? " of " + p.node : ""));
    for (const auto& h : p.host_ports)
      out.insert("host port " + (h.ip.empty() ? "" : h.ip + ':') + std::to_string(h.port) + '/'
                 + h.protocol + " of " + p.node);
  }
  return out;
}

} // namespace

void address_judge::judge(const step& s, const std::string& claim, const seen& newcomer,
                          remarks& to) {
  for (const auto& [uid, other] : holders_[claim]) {
    if (uid == newcomer.meta.uid)
      continue;
    doubled_.insert(claim);
    const auto& o = *other.object;
    // A pod that has ended, or lost its sandbox, shows its address until its node has said so.
    if (o.kind == kind::pod && (!o.pod().stays || !s.exact))
      continue;
    excuse unless;
    if (claim.starts_with(pod_address))
      unless = {.by = o.pod().simulated() ? excuse::faults::ending_simulated
                                          : excuse::faults::ending_pod,
                .since = other.since,
                .node = o.pod().node,
                .pod = o.meta.name};
    return to.broke(unique_addresses, s, newcomer,
                    "The " + claim + " was given to " + newcomer.address() + " while " + o.address()
                      + " had it",
                    std::move(unless));
  }
}

void address_judge::take(const step& s, remarks& to) {
  std::vector<std::pair<std::string, const seen*>> fresh;
  for (const auto& c : s.changes) {
    const auto& uid = c.last().meta.uid;
    auto had = claims_of(c.before);
    for (const auto& claim : claims_of(c.after))
      if (had.erase(claim) == 0) {
        holders_[claim][uid] = {c.after, s.at};
        fresh.emplace_back(claim, c.after.get());
      }
    for (const auto& claim : had) {
      auto& all = holders_[claim];
      all.erase(uid);
      if (all.size() < 2)
        doubled_.erase(claim);
      if (all.empty())
        holders_.erase(claim);
    }
  }
  if (s.first)
    return;
  given_ += std::ssize(fresh);
  for (const auto& [claim, newcomer] : fresh)
    judge(s, claim, *newcomer, to);
}

std::vector<trouble> address_judge::doubled() const {
  std::vector<trouble> out;
  for (const auto& claim : doubled_) {
    const auto& all = holders_.at(claim);
    const auto one = all.begin()->second.object->address();
    out.push_back({.uid = claim,
                   .text = "the " + claim + " is held by both " + one + " and "
                           + all.rbegin()->second.object->address(),
                   .object = one});
  }
  return out;
}

} // namespace troupe::chaos::objects
