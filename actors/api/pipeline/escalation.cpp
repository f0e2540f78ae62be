#include "actors/api/pipeline/escalation.hpp"

#include "actors/api/pipeline/access.hpp"
#include "actors/api/rules/checks.hpp"

#include <algorithm>
#include <set>

namespace troupe::pipeline {
namespace {

using rules::member;
using rules::text_of;

constexpr std::string_view rbac = "rbac.authorization.k8s.io";

std::string quoted(const std::vector<std::string>& list) {
  std::string out;
  for (const auto& t : list)
    out += (out.empty() ? "\"" : " \"") + t + "\"";
  return "[" + out + "]";
}

/// Whether the rules can be checked in bounded time and memory. Each is taken apart into every
/// combination of its lists; about 150,000 of those with names of a usual length fit.
bool fits_check(const authz::rules& wanted) {
  constexpr double most_bytes = 32 << 20;
  constexpr double bytes_of_one = 160; // beside its texts
  double bytes = 0;
  for (const auto& r : wanted) {
    std::size_t texts = 0;
    auto count = [&](const std::vector<std::string>& list) {
      if (!list.empty())
        texts += std::ranges::max(list, {}, &std::string::size).size();
      return static_cast<double>(list.size());
    };
    auto objects = count(r.groups) * count(r.resources) * std::max(1.0, count(r.names));
    auto combinations = count(r.verbs) * (objects + count(r.urls));
    bytes += combinations * (bytes_of_one + static_cast<double>(texts));
  }
  return bytes <= most_bytes;
}

/// The asker holds all of `wanted`, in the namespace of the object.
result<void> must_hold(const context& c, const authz::policy& roles, const authz::rules& wanted) {
  if (!fits_check(wanted))
    return forbidden(c, c.object_name,
                     "the role has too many combinations of verbs, groups, resources and names to "
                     "check that you hold them all: split it, or ask for the verb escalate or bind");
  auto held = authz::rules_of(c.request.from, c.request.ns, roles);
  auto lacks = authz::missing(held.list, wanted);
  if (lacks.empty())
    return {};
  std::set<std::string> lines;
  for (const auto& r : lacks)
    lines.insert(authz::described(r));
  std::string text;
  for (const auto& line : lines)
    text += "\n" + line;
  auto why = "user \"" + c.request.from.name + "\" (groups=" + quoted(c.request.from.groups)
             + ") is attempting to grant RBAC permissions not currently held:" + text;
  if (!held.errors.empty())
    why += "; resolution errors: " + quoted(held.errors);
  return forbidden(c, c.object_name, why);
}

bool may(const context& c, const authz::policy& roles, std::string_view verb,
         std::string_view plural, std::string_view name) {
  return authz::decide(authz::asks(c.request.from, verb, rbac, plural, c.request.ns, name), c.view,
                       roles)
    .allowed;
}

/// What the garbage collector changes grants nothing. Any other change may: a label on a role has
/// its rules taken into an aggregated one.
bool only_collected(const json& tree, const json* old) {
  if (!old)
    return false;
  auto rest = [](json of) {
    for (const char* key : {"ownerReferences", "finalizers"})
      of["metadata"].erase(key);
    return of;
  };
  return rest(tree) == rest(*old);
}

bool aggregates(const json& role) { return member(role, "aggregationRule").is_object(); }

result<void> check_role(const context& c, const authz::policy& roles, const json& tree,
                        const json* old) {
  // of a create no name is known before: who may escalate one role may not make it
  if (may(c, roles, "escalate", c.of.plural, c.request.name))
    return {};
  if (aggregates(tree) || (old && aggregates(*old))) { // it may come to hold anything
    const authz::rules everything{{.verbs = {"*"}, .groups = {"*"}, .resources = {"*"}},
                                  {.verbs = {"*"}, .urls = {"*"}}};
    if (!must_hold(c, roles, everything))
      return forbidden(c, c.object_name,
                       "must have cluster-admin privileges to use the aggregationRule");
  }
  return must_hold(c, roles, authz::read_rules(member(tree, "rules")));
}

result<void> check_binding(const context& c, const authz::policy& roles, const json& tree) {
  const auto& ref = member(tree, "roleRef");
  auto kind = text_of(ref, "kind");
  auto name = text_of(ref, "name");
  if (may(c, roles, "bind", kind == "ClusterRole" ? "clusterroles" : "roles", name))
    return {};
  OR_RETURN(auto granted, roles.role(kind, c.request.ns, name));
  return must_hold(c, roles, granted);
}

} // namespace

result<void> grants_no_more_than_held(const context& c, const json& tree, const json* old) {
  if (c.of.group != rbac || authz::in_group(c.request.from, "system:masters")
      || only_collected(tree, old))
    return {};
  auto roles = policy_of(c.env, c.view);
  if (c.of.plural == "roles" || c.of.plural == "clusterroles")
    return check_role(c, *roles, tree, old);
  return check_binding(c, *roles, tree);
}

} // namespace troupe::pipeline
