// What a pod's worker or a rollout asks about the nodes' service rules (docs/adr/0052). Values.
#pragma once

#include "config/api/views/pod.hpp"
#include "config/api/views/service.hpp"

#include <limits>

namespace troupe::endpoint_sync {

/// What a node without service rules has applied: it is never waited for.
inline constexpr revision every_revision{std::numeric_limits<std::uint64_t>::max()};

/// What decides which EndpointSlices list a pod.
struct pod_facts {
  std::string ns;
  std::string uid;
  revision version{};
  api::string_map labels;
  std::vector<std::string> addresses;
  std::vector<std::string> named_ports; // "http/TCP"
};

inline pod_facts facts_of(const views::pod& p) {
  pod_facts out{p.meta.ns, p.meta.uid, p.meta.version, p.meta.labels, {}, {}};
  for (const auto* ip : {&p.ip, &p.second_ip})
    if (!ip->empty())
      out.addresses.push_back(*ip);
  for (const auto& port : p.ports)
    if (!port.name.empty())
      out.named_ports.push_back(port.name + '/' + port.protocol);
  return out;
}

/// Whether the nodes' rules lead to the pods that it selects, and only while those are ready.
inline bool follows_pods(const views::service& s) {
  return !s.selector.empty() && s.type != "ExternalName" && !s.cluster_ip.empty() && !s.headless()
         && !s.publish_not_ready && !s.meta.deleted;
}

/// Have all living nodes applied the EndpointSlices in which these pods are ready, or, if they are
/// `leaving`, are so no more? Answered as soon as that holds, and otherwise after `answer_within`.
struct await_rules {
  std::vector<pod_facts> pods;
  bool leaving = false;
  revision services{}; // the master must know the Services up to here
};
struct rules_progress {
  bool done = false;
  bool needless = false; // done without a wait: no node's rules concern these pods
  /// Whom it waits for, in words: "node-2". If it is done, who was too late to be waited for.
  std::string missing{};
};
inline constexpr duration answer_within = 1s;

/// Reasons of the Events about a wait that is longer than that. One of the last two ends it.
inline constexpr const char* waiting_reason = "WaitingForServiceRules";
inline constexpr const char* confirmed_reason = "ServiceRulesConfirmed";
inline constexpr const char* unconfirmed_reason = "ServiceRulesUnconfirmed";

} // namespace troupe::endpoint_sync
