// Pods and rollouts that wait for the nodes' service rules, as their Events say (docs/adr/0052).
#include "actors/controllers/endpoint_sync/question.hpp"
#include "actors/why/pods.hpp"
#include "actors/why/workload.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

/// The most that endpointSyncLimit can be. An older wait has ended, though nobody may have said so.
constexpr duration longest_rules_wait = 10min;

std::optional<finding> open_rules_wait(const facts& f, const json& object, std::string says) {
  using namespace endpoint_sync;
  const auto* begun = event_of(f, object, {waiting_reason});
  const auto since = begun == nullptr ? std::nullopt : time_of_event(*begun);
  if (!since || f.now - *since > longest_rules_wait)
    return std::nullopt;
  if (const auto* ended = event_of(
        f, object,
        {confirmed_reason, unconfirmed_reason, "Killing", "ScalingReplicaSet", "SuccessfulDelete"});
      ended != nullptr && time_of_event(*ended) >= since)
    return std::nullopt;
  return finding{.says = std::move(says),
                 .evidence = {told(f, *begun)},
                 .change = {"nothing yet: it goes on after endpointSyncLimit (5 s unless set)",
                            "if a node is named again and again: troupe why node/NAME"}};
}

} // namespace

std::optional<finding> pod_awaits_rules(const facts& f, const json& pod) {
  if (std::ranges::none_of(containers_of(pod), [](const auto& c) { return c.running(); }))
    return std::nullopt;
  return open_rules_wait(f, pod,
                         "is to end, but gets TERM only when no node sends it requests any more");
}

std::optional<finding> workload_awaits_rules(const facts& f, const json& o) {
  if (is_complete(o))
    return std::nullopt;
  return open_rules_wait(f, o, "keeps its old pods until all nodes send requests to the new ones");
}

} // namespace troupe::why
