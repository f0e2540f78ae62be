#include "actors/api/audit/policy.hpp"

#include "actors/api/rules/checks.hpp"
#include "config/codec/strict.hpp"
#include "config/schema/schema.hpp"

#include <algorithm>
#include <array>

namespace troupe::audit {
namespace {

using nlohmann::json;
using rules::member;
using rules::text_of;
using texts = std::vector<std::string>;

constexpr std::array<std::string_view, 4> levels{"None", "Metadata", "Request", "RequestResponse"};
constexpr std::array<std::string_view, 4> stages{"RequestReceived", "ResponseStarted",
                                                 "ResponseComplete", "Panic"};
constexpr std::string_view policy_form = R"(
apiVersion: text
kind: text
metadata: any
omitStages: [text]
omitManagedFields: boolean
rules:
- level: text
  users: [text]
  userGroups: [text]
  verbs: [text]
  resources: [{group: text, resources: [text], resourceNames: [text]}]
  namespaces: [text]
  nonResourceURLs: [text]
  omitStages: [text]
  omitManagedFields: boolean
)";

failure wrong(const std::string& where, const std::string& why) {
  return {.reason = reason::invalid, .message = "read the audit policy: " + where + ": " + why};
}

texts list(const json& of, const char* key) {
  texts out;
  for (const auto& t : member(of, key))
    out.push_back(t.get<std::string>());
  return out;
}

result<std::uint8_t> stages_of(const json& of, const std::string& where) {
  std::uint8_t out = 0;
  for (const auto& name : list(of, "omitStages")) {
    auto at = std::find(stages.begin(), stages.end(), name);
    if (at == stages.end())
      return wrong(where + ".omitStages", "unknown stage \"" + name + "\"");
    out |= static_cast<std::uint8_t>(1U << (at - stages.begin()));
  }
  return out;
}

result<void> check_lower_case(const texts& names, const std::string& where) {
  for (const auto& name : names)
    if (std::ranges::any_of(name, [](char c) { return (c >= 'A' && c <= 'Z') || c == ','; }))
      return wrong(where, "\"" + name + "\" matches nothing; write each name apart, in lower case");
  return {};
}

/// Fails on the singular of a built-in resource. Other names may be those of later releases.
result<void> check_plurals(const resource_rule& r, const std::string& where) {
  auto catalog = schema::built_in();
  for (const auto& name : r.resources)
    for (const auto* kind : catalog->resources())
      if (kind->group == r.group && kind->singular != kind->plural
          && kind->singular == name.substr(0, name.find('/')))
        return wrong(where, '"' + name + "\" matches nothing; write " + std::string{kind->plural});
  return {};
}

/// Fails on a part of a rule that no request can match.
result<void> check_matchable(const rule& r, const std::string& where) {
  CHECK_RETURN(check_lower_case(r.verbs, where + ".verbs"));
  CHECK_RETURN(check_lower_case(r.namespaces, where + ".namespaces"));
  for (const auto& x : r.resources) {
    CHECK_RETURN(check_lower_case(x.resources, where + ".resources"));
    CHECK_RETURN(check_lower_case({x.group}, where + ".resources"));
    CHECK_RETURN(check_plurals(x, where + ".resources"));
    if (x.group.find('/') != std::string::npos)
      return wrong(where + ".resources", "write the group \"" + x.group + "\" without a version");
    if (x.resources.empty() && !x.names.empty())
      return wrong(where + ".resources", "resourceNames needs resources beside it");
  }
  for (const auto& url : r.urls)
    if (url != "*" && (!url.starts_with('/') || url.find('*') < url.size() - 1))
      return wrong(where + ".nonResourceURLs",
                   "\"" + url + "\" must begin with /, and may have * only at its end");
  return {};
}

result<rule> read_rule(const json& r, const std::string& where) {
  rule out;
  auto name = text_of(r, "level");
  auto at = std::find(levels.begin(), levels.end(), name);
  if (at == levels.end())
    return wrong(where + ".level", "unknown level \"" + name
                                     + "\"; write None, Metadata, Request or RequestResponse");
  out.level = static_cast<level>(at - levels.begin());
  out.users = list(r, "users");
  out.groups = list(r, "userGroups");
  out.verbs = list(r, "verbs");
  out.namespaces = list(r, "namespaces");
  out.urls = list(r, "nonResourceURLs");
  for (const auto& x : member(r, "resources"))
    out.resources.push_back({text_of(x, "group"), list(x, "resources"), list(x, "resourceNames")});
  if (!out.urls.empty() && (!out.resources.empty() || !out.namespaces.empty()))
    return wrong(where + ".nonResourceURLs",
                 "rules cannot apply to both regular resources and non-resource URLs");
  CHECK_RETURN(check_matchable(out, where));
  OR_RETURN(out.omit, stages_of(r, where));
  out.omit_managed_fields = member(r, "omitManagedFields") == json(true);
  return out;
}

bool has(const texts& all, std::string_view text) {
  return all.empty() || std::find(all.begin(), all.end(), text) != all.end();
}

bool names(const std::string& pattern, const authz::attributes& a) {
  if (pattern == "*" || pattern == a.full_resource())
    return true;
  if (a.subresource.empty())
    return false;
  return pattern == a.plural + "/*" || pattern == "*/" + a.subresource;
}

bool matches(const resource_rule& r, const authz::attributes& a) {
  if (r.group != a.group && r.group != "*")
    return false;
  if (r.resources.empty())
    return true;
  return std::any_of(r.resources.begin(), r.resources.end(),
                     [&](const auto& p) { return names(p, a); })
         && has(r.names, a.name);
}

bool matches_path(const texts& urls, std::string_view path) {
  return std::any_of(urls.begin(), urls.end(), [&](const std::string& url) {
    if (url.ends_with('*'))
      return path.starts_with(std::string_view{url}.substr(0, url.size() - 1));
    return path == url;
  });
}

bool matches(const rule& r, const authz::attributes& a) {
  if (!has(r.users, a.who.name) || !has(r.verbs, a.verb))
    return false;
  if (!r.groups.empty() && std::none_of(r.groups.begin(), r.groups.end(), [&](const auto& g) {
        return authz::in_group(a.who, g);
      }))
    return false;
  if (!a.resource)
    return r.resources.empty() && r.namespaces.empty()
           && (r.urls.empty() || matches_path(r.urls, a.path));
  if (!r.urls.empty() || !has(r.namespaces, a.ns))
    return false;
  return r.resources.empty()
         || std::any_of(r.resources.begin(), r.resources.end(),
                        [&](const auto& x) { return matches(x, a); });
}

} // namespace

const std::string_view standard_policy = R"(
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: None
  resources:
  - {group: "", resources: [events]}
  - {group: events.k8s.io, resources: [events]}
  - {group: coordination.k8s.io, resources: [leases]}
- level: Metadata
  resources:
  - {group: "", resources: [secrets, configmaps, serviceaccounts/token]}
  - {group: "", resources: [pods/exec, pods/attach, pods/portforward, "*/proxy"]}
  - {group: authentication.k8s.io}
- level: Metadata
  verbs: [create, update, patch, delete, deletecollection, post, put]
- level: Metadata
  nonResourceURLs: ["/troupe/*"]
)";

std::string_view name_of(level l) { return levels[static_cast<std::size_t>(l)]; }
std::string_view name_of(stage s) { return stages[static_cast<std::size_t>(s)]; }

result<policy> policy::read(std::string_view text) {
  OR_RETURN(auto tree, codec::read_strictly(text, policy_form));
  if (text_of(tree, "kind") != "Policy"
      || !text_of(tree, "apiVersion").starts_with("audit.k8s.io/"))
    return wrong("the file", "it must be a Policy of audit.k8s.io/v1");
  OR_RETURN(auto omit, stages_of(tree, "the file"));
  policy out;
  const auto& all = member(tree, "rules");
  if (all.empty())
    return wrong("rules", "there must be one at least");
  for (std::size_t i = 0; i < all.size(); ++i) {
    OR_RETURN(auto r, read_rule(all[i], "rules[" + std::to_string(i) + "]"));
    r.omit |= omit;
    if (!member(all[i], "omitManagedFields").is_boolean())
      r.omit_managed_fields = member(tree, "omitManagedFields") == json(true);
    out.rules_.push_back(std::move(r));
  }
  return out;
}

decision policy::decide(const authz::attributes& a) const {
  auto r =
    std::find_if(rules_.begin(), rules_.end(), [&](const rule& one) { return matches(one, a); });
  if (r == rules_.end())
    return {};
  return {.level = r->level, .omit = r->omit, .omit_managed_fields = r->omit_managed_fields};
}

bool policy::bodies() const {
  return std::any_of(rules_.begin(), rules_.end(),
                     [](const rule& r) { return r.level >= level::request; });
}

} // namespace troupe::audit
