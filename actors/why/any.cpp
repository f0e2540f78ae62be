// What holds for objects of every kind.
#include "actors/why/situations.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

std::string who_takes_out(const std::string& finalizer) {
  if (finalizer == "foregroundDeletion")
    return "the garbage collector, when the objects that it owns are gone";
  if (finalizer == "orphan")
    return "the garbage collector, when it has released the objects that it owns";
  if (finalizer.ends_with("-protection"))
    return "its protection controller, when nobody uses it any more";
  return "whoever set it";
}

} // namespace

/// It holds until the actor takes the object up again, or somebody changes it: then it is tried
/// again, and a new event follows if that fails too.
std::optional<finding> object_set_aside(const facts& f, const json& o) {
  const auto* last = event_of(f, o, {"SetAside", "Resumed"});
  if (last == nullptr || text(*last, {"reason"}) != "SetAside")
    return std::nullopt;
  for (const auto& written : list(o, {"metadata", "managedFields"}))
    if (text(written, {"subresource"}) != "status"
        && time(written, {"time"}) > time_of_event(*last))
      return std::nullopt;
  return finding{.says = "is set aside: " + cut(text(*last, {"message"}), 1000),
                 .evidence = {told(f, *last)},
                 .change = {"change it as the message says, or delete it"}};
}

std::optional<finding> object_held(const facts& f, const json& o) {
  const auto& held = list(o, {"metadata", "finalizers"});
  if (!is_deleted(o) || held.empty())
    return std::nullopt;
  auto first = held.front().is_string() ? held.front().get<std::string>() : std::string{};
  finding out{.says = "is being deleted since "
                      + span(f, time(o, {"metadata", "deletionTimestamp"}))
                      + " and stays because of its finalizer " + first,
              .evidence = {},
              .change = {}};
  for (const auto& x : held)
    if (x.is_string())
      out.evidence.push_back("finalizer " + x.get<std::string>() + ": taken out by "
                             + who_takes_out(x.get<std::string>()));
  if (first == "foregroundDeletion") {
    for (const auto* pod : all(f, "pods", namespace_of(o)))
      for (const auto& owner : list(*pod, {"metadata", "ownerReferences"}))
        if (text(owner, {"uid"}) == text(o, {"metadata", "uid"}))
          out.evidence.push_back("still there: pod " + name_of(*pod));
    out.change.push_back("nothing: it ends when they have");
  } else {
    out.change.push_back(
      "see why its holder does not finish; if he is gone for good, take the finalizer out of "
      "metadata.finalizers");
  }
  return out;
}

std::optional<finding> object_idle(const facts& f, const json&) {
  if (f.about.kind.idle.empty())
    return std::nullopt;
  return finding{
    .says = "does nothing here: " + f.about.kind.idle,
    .evidence = {"objects of kind " + f.about.kind.name + " are stored only"},
    .change = {
      "use what has an effect (docs/differences.md), or run a controller of your own for it"}};
}

std::optional<finding> budget_blocks(const facts& f, const json& o) {
  if (text(o, {"kind"}) != "PodDisruptionBudget" || number(o, {"status", "disruptionsAllowed"}) > 0)
    return std::nullopt;
  finding out{.says =
                "allows no eviction now: " + std::to_string(number(o, {"status", "currentHealthy"}))
                + " of its " + std::to_string(number(o, {"status", "expectedPods"}))
                + " pods are healthy, and "
                + std::to_string(number(o, {"status", "desiredHealthy"})) + " must be",
              .evidence = {},
              .change = {"get more pods ready, or lower minAvailable (raise maxUnavailable)"}};
  if (const auto* c = condition(o, "DisruptionAllowed"))
    out.evidence.push_back(said(f, *c));
  return out;
}

std::optional<finding> quota_full(const facts&, const json& o) {
  if (text(o, {"kind"}) != "ResourceQuota")
    return std::nullopt;
  std::vector<std::string> full;
  std::vector<std::string> all;
  for (const auto& [name, hard] : at(o, {"status", "hard"}).items()) {
    auto used = text(o, {"status", "used", name});
    auto line =
      name + " " + used + " of " + (hard.is_string() ? hard.get<std::string>() : hard.dump());
    all.push_back(line);
    if (hard.is_string() && hard.get<std::string>() == used)
      full.push_back(line);
  }
  if (full.empty())
    return std::nullopt;
  return finding{.says = "lets nothing more be made: " + listed(full),
                 .evidence = {"used: " + listed(all, 20)},
                 .change = {"raise spec.hard, or delete what uses it"}};
}

std::optional<finding> object_condition(const facts& f, const json& o) {
  // Of these types False is what is wrong; of all others nobody can say.
  for (const auto* type :
       {"Ready", "Available", "Established", "NamesAccepted", "Synced", "Approved", "AbleToScale",
        "ScalingActive"})
    if (const auto* c = condition(o, type); c != nullptr && text(*c, {"status"}) != "True")
      return finding{.says = "is not " + std::string{type} + ": " + cut(text(*c, {"message"}), 200),
                     .evidence = {said(f, *c)},
                     .change = {"correct what the message names"}};
  return std::nullopt;
}

std::optional<finding> object_warned(const facts& f, const json& o) {
  for (const auto* e : events_of(f, o))
    if (text(*e, {"type"}) == "Warning")
      return finding{.says = "has a warning: " + cut(text(*e, {"message"}), 200),
                     .evidence = {told(f, *e)},
                     .change = {"correct what the event names"}};
  return std::nullopt;
}

} // namespace troupe::why
