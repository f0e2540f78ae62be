// Namespaces: why they stay when they are deleted.
#include "actors/why/remains.hpp"
#include "actors/why/situations.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

/// "pods web-1 (example.com/wait)": objects that are kept by finalizers.
std::vector<std::string> held_objects(const facts& f, const json& ns) {
  std::vector<std::string> out;
  for (const auto& [r, answered] : f.replies) {
    if (r.ns != name_of(ns) || !r.name.empty() || r.plural == "events" || answered.refused)
      continue;
    for (const auto& item : answered.tree)
      for (const auto& x : list(item, {"metadata", "finalizers"}))
        out.push_back(r.plural + "/" + name_of(item) + " (finalizer "
                      + (x.is_string() ? x.get<std::string>() : "") + ")");
  }
  return out;
}

bool is_told(const json& ns, const char* type) { return is_deleted(ns) && holds(ns, type); }

std::string message_of(const json& ns, const char* type) {
  const auto* c = condition(ns, type);
  return c == nullptr ? std::string{} : text(*c, {"message"});
}

} // namespace

std::vector<remaining> remains_of(const json& ns) {
  std::vector<remaining> out;
  auto message = message_of(ns, "NamespaceContentRemaining");
  for (std::size_t at = message.find(": "), end = 0; at != std::string::npos; at = end) {
    at += 2; // behind ": " or ", "
    end = message.find(", ", at);
    auto one = message.substr(at, end == std::string::npos ? end : end - at);
    auto what = one.substr(0, one.find(" has "));
    if (what.size() == one.size() || what.empty())
      continue;
    auto dot = what.find('.');
    out.push_back(
      {.plural = what.substr(0, dot), .group = dot == what.npos ? "" : what.substr(dot + 1)});
  }
  return out;
}

std::optional<finding> namespace_finalizers(const facts& f, const json& ns) {
  if (!is_told(ns, "NamespaceFinalizersRemaining"))
    return std::nullopt;
  auto held = held_objects(f, ns);
  finding out{
    .says = "cannot end: "
            + (held.empty() ? "objects in it have finalizers" : listed(held, 2) + " must go first"),
    .evidence = {said(f, *condition(ns, "NamespaceFinalizersRemaining"))},
    .change = {"whoever set the finalizer does his work and takes it out"}};
  for (const auto& h : held) {
    out.evidence.push_back("held: " + h);
    out.change.push_back("if he is gone for good: kubectl patch " + h.substr(0, h.find(' '))
                         + " -n " + name_of(ns)
                         + " --type=merge -p '{\"metadata\":{\"finalizers\":null}}'");
    if (out.evidence.size() > 10)
      break;
  }
  return out;
}

std::optional<finding> namespace_failure(const facts& f, const json& ns) {
  if (const auto* type = "NamespaceDeletionDiscoveryFailure"; is_told(ns, type))
    return finding{
      .says = "cannot end: an aggregated API, which may keep objects of it, does not answer",
      .evidence = {said(f, *condition(ns, type))},
      .change = {"bring its server back, or delete its APIService: kubectl get apiservices"}};
  for (const auto* type :
       {"NamespaceDeletionContentFailure", "NamespaceDeletionGroupVersionParsingFailure"})
    if (is_told(ns, type))
      return finding{.says = "cannot end: its content cannot be deleted: "
                             + cut(message_of(ns, type), 200),
                     .evidence = {said(f, *condition(ns, type))},
                     .change = {"end what refuses the deletion: it is tried again by itself"}};
  return std::nullopt;
}

std::optional<finding> namespace_empties(const facts& f, const json& ns) {
  if (!is_told(ns, "NamespaceContentRemaining"))
    return std::nullopt;
  std::vector<std::string> what;
  for (const auto& r : remains_of(ns))
    what.push_back(r.plural);
  finding out{.says =
                "is being deleted and waits for its " + (what.empty() ? "content" : listed(what)),
              .evidence = {said(f, *condition(ns, "NamespaceContentRemaining"))},
              .change = {}};
  for (const auto* pod : all(f, "pods", name_of(ns)))
    if (auto why = first_cause(f, subject::pod, *pod)) {
      out.evidence.push_back("pod " + name_of(*pod) + " " + why->what.says);
      out.change.push_back("troupe why pod/" + name_of(*pod) + " -n " + name_of(ns));
      break;
    }
  if (out.change.empty())
    out.change.push_back("nothing: it ends when they have");
  return out;
}

std::optional<finding> namespace_held(const facts&, const json& ns) {
  if (!is_deleted(ns))
    return std::nullopt;
  std::vector<std::string> held;
  for (const auto* where : {"spec", "metadata"})
    for (const auto& x : list(ns, {where, "finalizers"}))
      if (x.is_string() && x != "kubernetes")
        held.push_back(x.get<std::string>());
  if (held.empty())
    return std::nullopt;
  return finding{.says = "is empty and stays because of its own finalizer " + listed(held),
                 .evidence = {"finalizers: " + listed(held, 10)},
                 .change = {"whoever set the finalizer does his work and takes it out"}};
}

std::optional<finding> namespace_closing(const facts& f, const json& ns) {
  if (!is_deleted(ns))
    return std::nullopt;
  return finding{
    .says = "is being deleted since " + span(f, time(ns, {"metadata", "deletionTimestamp"}))
            + ", and the controller of namespaces has not said what is left",
    .evidence = {"no condition speaks of anything that remains"},
    .change = {"see with `troupe status` that a master leads: it runs the controllers"}};
}

std::optional<finding> namespace_active(const facts& f, const json& ns) {
  return finding{.says = "is active",
                 .evidence = {"status.phase: " + text(ns, {"status", "phase"}) + "; created "
                              + ago(f, time(ns, {"metadata", "creationTimestamp"}))},
                 .change = {}};
}

} // namespace troupe::why
