// Kinds whose pods run for ever: why they lack pods, or pods that are ready.
#include "actors/why/workload.hpp"

#include "actors/why/field.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

bool is_controlled_by(const json& object, const json& owner) {
  const auto* c = controller_of(object);
  return c != nullptr && text(*c, {"uid"}) == text(owner, {"metadata", "uid"});
}

std::int64_t revision_of(const json& set) {
  auto found = text(set, {"metadata", "annotations", "deployment.kubernetes.io/revision"});
  return found.empty() || found.size() > 18 || found.find_first_not_of("0123456789") != found.npos
           ? 0
           : std::stoll(found);
}

bool is_daemon_set(const json& o) { return text(o, {"kind"}) == "DaemonSet"; }
bool has_revisions(const json& o) { return is_daemon_set(o) || text(o, {"kind"}) == "StatefulSet"; }

std::int64_t wanted_pods(const json& o) {
  return is_daemon_set(o) ? number(o, {"status", "desiredNumberScheduled"})
                          : number(o, {"spec", "replicas"}, 1);
}
std::int64_t made_pods(const json& o) {
  return number(o, {"status", is_daemon_set(o) ? "currentNumberScheduled" : "replicas"});
}
std::int64_t available_pods(const json& o) {
  return number(o, {"status", is_daemon_set(o) ? "numberAvailable" : "availableReplicas"});
}
std::int64_t updated_pods(const json& o) {
  return number(o, {"status", is_daemon_set(o) ? "updatedNumberScheduled" : "updatedReplicas"},
                has_revisions(o) ? 0 : made_pods(o));
}

std::string how_many(const json& o) {
  return "has " + std::to_string(available_pods(o)) + " of " + std::to_string(wanted_pods(o))
         + " pods available";
}

/// Why no pods can be made: of the object, or of a ReplicaSet that it controls.
/// A condition, or an event where the kind has no such condition.
const json* failure_of(const facts& f, const json& o) {
  if (has_revisions(o))
    return made_pods(o) < wanted_pods(o) ? refused_creation(f, o) : nullptr;
  if (const auto* c = condition(o, "ReplicaFailure"))
    return c;
  for (const auto* set : sets_of(f, o))
    if (const auto* c = condition(*set, "ReplicaFailure"))
      return c;
  return nullptr;
}

bool says_any(const std::string& message, std::initializer_list<std::string_view> words) {
  return std::any_of(words.begin(), words.end(),
                     [&](auto w) { return message.find(w) != std::string::npos; });
}

constexpr std::string_view of_quota = "exceeded quota";
constexpr std::string_view of_security = "violates PodSecurity";
constexpr std::string_view of_account = "service account";

finding cannot_create(const facts& f, const json& o, const json& c, std::string because) {
  return {.says = how_many(o) + ": no more can be made" + std::move(because),
          .evidence = {has_revisions(o) ? told(f, c) : said(f, c)},
          .change = {}};
}

} // namespace

bool is_complete(const json& workload) {
  auto wanted = wanted_pods(workload);
  return available_pods(workload) >= wanted && made_pods(workload) == wanted
         && updated_pods(workload) == wanted;
}

std::vector<const json*> sets_of(const facts& f, const json& deployment) {
  auto out = all(f, "replicasets", namespace_of(deployment));
  std::erase_if(out, [&](const json* s) { return !is_controlled_by(*s, deployment); });
  std::stable_sort(out.begin(), out.end(),
                   [](const json* a, const json* b) { return revision_of(*a) > revision_of(*b); });
  return out;
}

std::vector<const json*> pods_of(const facts& f, const json& workload) {
  auto sets = sets_of(f, workload);
  sets.insert(sets.begin(), &workload);
  std::vector<const json*> out;
  for (const auto* set : sets)
    for (const auto* pod : all(f, "pods", namespace_of(workload)))
      if (is_controlled_by(*pod, *set))
        out.push_back(pod);
  return out;
}

const json* refused_creation(const facts& f, const json& workload) {
  const auto* last = event_of(f, workload, {"FailedCreate", "SuccessfulCreate"});
  return last != nullptr && text(*last, {"reason"}) == "FailedCreate" ? last : nullptr;
}

std::optional<finding> workload_unseen(const facts& f, const json& o) {
  if (is_deleted(o)
      || number(o, {"status", "observedGeneration"}) >= number(o, {"metadata", "generation"}))
    return std::nullopt;
  return finding{.says = "was changed, and its controller has not acted on that yet",
                 .evidence = {"metadata.generation " + text(o, {"metadata", "generation"})
                              + ", status.observedGeneration "
                              + std::to_string(number(o, {"status", "observedGeneration"}))
                              + "; created " + ago(f, time(o, {"metadata", "creationTimestamp"}))},
                 .change = {"see with `troupe status` that a master leads: it runs the controllers",
                            "the setting `controllers` may have switched it off"}};
}

std::optional<finding> workload_paused(const facts& f, const json& o) {
  if (!flag(o, {"spec", "paused"}))
    return std::nullopt;
  finding out{
    .says = how_many(o) + " and is paused: changes of its template do not reach its pods",
    .evidence = {"spec.paused: true" + by_whom(f, o, "spec.paused")},
    .change = {"kubectl rollout resume deployment/" + name_of(o) + " -n " + namespace_of(o)}};
  if (const auto* c = condition(o, "Progressing"))
    out.evidence.push_back(said(f, *c));
  return out;
}

std::optional<finding> workload_quota(const facts& f, const json& o) {
  const auto* c = failure_of(f, o);
  if (c == nullptr || !says_any(text(*c, {"message"}), {of_quota}))
    return std::nullopt;
  auto out =
    cannot_create(f, o, *c, ": a ResourceQuota of namespace " + namespace_of(o) + " is used up");
  for (const auto* quota : all(f, "resourcequotas", namespace_of(o))) {
    std::string used;
    for (const auto& [name, hard] : at(*quota, {"status", "hard"}).items())
      used += (used.empty() ? "" : ", ") + name + " " + text(*quota, {"status", "used", name})
              + " of " + (hard.is_string() ? hard.get<std::string>() : hard.dump());
    out.evidence.push_back("quota " + name_of(*quota) + ": " + used);
  }
  out.change = {"raise the quota (kubectl edit quota -n " + namespace_of(o)
                  + "), or delete what uses it",
                "ask for fewer replicas or less resources"};
  return out;
}

std::optional<finding> workload_security(const facts& f, const json& o) {
  const auto* c = failure_of(f, o);
  if (c == nullptr || !says_any(text(*c, {"message"}), {of_security}))
    return std::nullopt;
  auto out = cannot_create(
    f, o, *c, ": its pods violate the Pod Security Standard of namespace " + namespace_of(o));
  out.change = {"change the securityContext as the message says",
                "or label the namespace with another level: pod-security.kubernetes.io/enforce"};
  return out;
}

std::optional<finding> workload_account(const facts& f, const json& o) {
  const auto* c = failure_of(f, o);
  if (c == nullptr || !says_any(text(*c, {"message"}), {of_account, "serviceaccount"}))
    return std::nullopt;
  auto account = text(o, {"spec", "template", "spec", "serviceAccountName"});
  auto out = cannot_create(f, o, *c, ": there is no ServiceAccount " + account);
  out.change = {"kubectl create serviceaccount " + account + " -n " + namespace_of(o)
                + ", or correct spec.template.spec.serviceAccountName"};
  return out;
}

std::optional<finding> workload_cannot_create(const facts& f, const json& o) {
  const auto* c = failure_of(f, o);
  if (c == nullptr
      || says_any(text(*c, {"message"}), {of_quota, of_security, of_account, "serviceaccount"}))
    return std::nullopt;
  auto out = cannot_create(f, o, *c, "");
  out.change = {"change the template as the message says"};
  if (says_any(text(*c, {"message"}), {"failed calling webhook"})) {
    out.says += ": a webhook cannot be called";
    out.change = {"bring its server back, or edit its webhook configuration (docs/webhooks.md)"};
  }
  return out;
}

std::optional<finding> workload_pods(const facts& f, const json& o) {
  auto pods = pods_of(f, o);
  std::erase_if(pods, [](const json* p) { return holds(*p, "Ready") && !is_deleted(*p); });
  auto groups = troubles_of(f, pods);
  if (is_complete(o) || groups.empty())
    return std::nullopt;
  finding out{.says =
                how_many(o) + ": " + groups.front().named() + " " + groups.front().why.what.says,
              .evidence = {},
              .change = {}};
  add_troubles(groups, out);
  if (const auto* c = condition(o, "Progressing"); c != nullptr && text(*c, {"status"}) != "True")
    out.evidence.push_back(said(f, *c));
  return out;
}

std::optional<finding> workload_settles(const facts& f, const json& o) {
  auto least = number(o, {"spec", "minReadySeconds"});
  if (least == 0 || available_pods(o) >= wanted_pods(o)
      || number(o, {"status", is_daemon_set(o) ? "numberReady" : "readyReplicas"})
           <= available_pods(o))
    return std::nullopt;
  finding out{.says = how_many(o) + ": the others are ready, and count only after "
                      + std::to_string(least) + " s without a failure",
              .evidence = {"spec.minReadySeconds: " + std::to_string(least)
                           + by_whom(f, o, "spec.minReadySeconds")},
              .change = {"nothing: wait, or lower spec.minReadySeconds"}};
  return out;
}

std::optional<finding> workload_replaced(const facts&, const json& o) {
  const auto* owner = controller_of(o);
  if (owner == nullptr || has_revisions(o) || wanted_pods(o) != 0)
    return std::nullopt;
  auto name = text(*owner, {"name"});
  return finding{.says = "has no pods because it is an older revision of " + text(*owner, {"kind"})
                         + " " + name,
                 .evidence = {"spec.replicas: 0; deployment.kubernetes.io/revision "
                              + std::to_string(revision_of(o))},
                 .change = {"kubectl rollout undo deployment/" + name + " -n " + namespace_of(o)
                            + " --to-revision=" + std::to_string(revision_of(o))}};
}

std::optional<finding> workload_empty(const facts& f, const json& o) {
  if (wanted_pods(o) != 0)
    return std::nullopt;
  if (is_daemon_set(o))
    return finding{.says = "has no pods because its template fits no node",
                   .evidence = {"status.desiredNumberScheduled: 0"},
                   .change = {"compare its nodeSelector, node affinity and tolerations with the "
                              "labels and taints of the nodes"}};
  return finding{.says = "has no pods because none are asked for",
                 .evidence = {"spec.replicas: 0" + by_whom(f, o, "spec.replicas")},
                 .change = {"kubectl scale " + lower(text(o, {"kind"})) + "/" + name_of(o) + " -n "
                            + namespace_of(o) + " --replicas=1"}};
}

std::optional<finding> workload_held_back(const facts& f, const json& o) {
  const auto& strategy = at(o, {"spec", "updateStrategy"});
  bool by_hand = text(strategy, {"type"}) == "OnDelete";
  auto old = made_pods(o) - updated_pods(o);
  if (old <= 0 || (!by_hand && old > number(strategy, {"rollingUpdate", "partition"})))
    return std::nullopt;
  return finding{
    .says = "keeps " + counted(static_cast<std::size_t>(old), "pod") + " at an older revision",
    .evidence = {"spec.updateStrategy: " + strategy.dump() + by_whom(f, o, "spec.updateStrategy")},
    .change = {by_hand ? "delete the pods that are to be updated" : "lower the partition"}};
}

std::optional<finding> workload_moves(const facts& f, const json& o) {
  if (is_complete(o))
    return std::nullopt;
  finding out{.says = how_many(o) + " and is on its way: " + std::to_string(updated_pods(o))
                      + " are of the newest revision",
              .evidence = {},
              .change = {"nothing yet: kubectl rollout status " + lower(text(o, {"kind"})) + "/"
                         + name_of(o) + " -n " + namespace_of(o)}};
  if (const auto* c = condition(o, "Progressing"))
    out.evidence.push_back(said(f, *c));
  std::vector<std::string> leaving;
  for (const auto* pod : pods_of(f, o))
    if (is_deleted(*pod))
      leaving.push_back(name_of(*pod));
  if (!leaving.empty())
    out.evidence.push_back("still ending: " + listed(leaving));
  return out;
}

std::optional<finding> workload_fine(const facts& f, const json& o) {
  finding out{.says = "has all of its " + counted(static_cast<std::size_t>(wanted_pods(o)), "pod")
                      + ", and they are available",
              .evidence = {},
              .change = {}};
  for (const auto* type : {"Available", "Progressing"})
    if (const auto* c = condition(o, type))
      out.evidence.push_back(said(f, *c));
  return out;
}

} // namespace troupe::why
