#include "actors/api/matching/match.hpp"

#include "actors/api/matching/request.hpp"
#include "actors/api/pipeline/keys.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/api/peek.hpp"
#include "config/versions/versions.hpp"

#include <algorithm>

namespace troupe::matching {
namespace {

using nlohmann::json;
using pipeline::admission;
using rules::member;

std::vector<rule> read_rules(const json& list) {
  std::vector<rule> out;
  for (const auto& one : list) {
    auto texts = [&](const char* key) {
      const auto& all = member(one, key);
      return all.is_array() ? all.get<std::vector<std::string>>() : std::vector<std::string>{};
    };
    out.push_back({texts("operations"), texts("apiGroups"), texts("apiVersions"),
                   texts("resources"), texts("resourceNames"), rules::text_of(one, "scope")});
  }
  return out;
}

api::label_selector read_selector(const json& of) {
  return of.is_object() ? api::label_selector_of(of).value_or({}) : api::label_selector{};
}

bool has_only_texts(const json& all) {
  return std::all_of(all.begin(), all.end(), [](const json& one) { return one.is_string(); });
}

rule widest_rule(const json& of) {
  auto texts = [&](const char* key, const char* everything) {
    const auto& all = member(of, key);
    return all.is_array() && !all.empty() && has_only_texts(all)
             ? all.get<std::vector<std::string>>()
             : std::vector<std::string>{everything};
  };
  return {.operations = texts("operations", "*"),
          .groups = texts("apiGroups", "*"),
          .versions = texts("apiVersions", "*"),
          .resources = texts("resources", "*/*"),
          .names = {},
          .scope = rules::text_of(of, "scope")};
}

api::label_selector widest_selector(const json& of) try {
  const auto& terms = member(of, "matchExpressions");
  auto sound = has_only_texts(member(of, "matchLabels"))
               && std::all_of(terms.begin(), terms.end(), [](const json& term) {
                    const auto& values = member(term, "values");
                    return member(term, "key").is_string()
                           && (values.is_null() || (values.is_array() && has_only_texts(values)));
                  });
  return sound ? read_selector(of) : api::label_selector{};
} catch (const std::exception&) {
  return {};
}

bool covers(std::string_view pattern, std::string_view word) {
  return pattern == "*" || pattern == word;
}
bool lists(const std::vector<std::string>& patterns, std::string_view word) {
  return std::ranges::any_of(patterns, [&](const auto& p) { return covers(p, word); });
}

/// All of a rule but group and version.
bool fits(const rule& r, const admission& a) {
  auto names_resource = [&](std::string_view pattern) {
    auto slash = pattern.find('/');
    auto sub = slash == std::string_view::npos ? std::string_view{} : pattern.substr(slash + 1);
    return covers(pattern.substr(0, slash), a.of.plural) && covers(sub, a.request.subresource);
  };
  return std::ranges::any_of(r.resources, names_resource) && lists(r.operations, name_of(a.what))
         && r.scope != (a.of.namespaced ? "Cluster" : "Namespaced")
         && (r.names.empty() || std::ranges::count(r.names, object_name(a)) > 0);
}

bool speaks(const rule& r, const schema::resource& of) {
  return lists(r.groups, of.group) && lists(r.versions, of.version);
}

/// Another version of the same objects that the rule names.
const schema::resource* equivalent_in(const rule& r, const admission& a) {
  const auto& all = *a.env.catalog;
  const auto& stored = versions::stored_as(all, a.of);
  if (!lists(r.groups, a.of.group) && a.of.plural != "events") // the one kind of two groups
    return nullptr;
  for (const auto* other : all.resources())
    if (other->plural == a.of.plural && speaks(r, *other)
        && &versions::stored_as(all, *other) == &stored
        && (a.request.subresource.empty() || other->find(a.request.subresource)))
      return other;
  return nullptr;
}

const schema::resource* first_match(const std::vector<rule>& all, bool equivalent,
                                    const admission& a) {
  if (std::ranges::any_of(all, [&](const rule& r) { return speaks(r, a.of) && fits(r, a); }))
    return &a.of;
  for (const auto& r : all)
    if (const auto* other = equivalent && fits(r, a) ? equivalent_in(r, a) : nullptr)
      return other;
  return nullptr;
}

bool selects(const api::label_selector& by, const json* object) {
  return object && object->contains("metadata") && by.matches(labels_of(*object));
}

bool selects_namespace(const api::label_selector& by, const admission& a) {
  if (by.everything())
    return true;
  if (a.of.group.empty() && a.of.plural == "namespaces")
    return selects(by, a.object ? a.object : a.old);
  if (!a.of.namespaced)
    return true;
  auto record = a.view.get(pipeline::key_of({"", "namespaces", "", a.request.ns}));
  return !record || by.matches(api::peek_strings(record->value, {"metadata", "labels"}));
}

} // namespace

criteria read_criteria(const json& of) {
  return {.rules = read_rules(member(of, of.contains("rules") ? "rules" : "resourceRules")),
          .excluded = read_rules(member(of, "excludeResourceRules")),
          .equivalent = member(of, "matchPolicy") != "Exact",
          .namespaces = read_selector(member(of, "namespaceSelector")),
          .objects = read_selector(member(of, "objectSelector"))};
}

criteria widest_criteria(const json& of) {
  criteria out{.rules = {},
               .excluded = {},
               .all_without_rules = true,
               .namespaces = widest_selector(member(of, "namespaceSelector")),
               .objects = widest_selector(member(of, "objectSelector"))};
  if (const auto& all = member(of, of.contains("rules") ? "rules" : "resourceRules");
      all.is_array())
    for (const auto& one : all)
      out.rules.push_back(widest_rule(one));
  return out;
}

const schema::resource* match(const criteria& by, const admission& a) {
  const auto* as =
    by.rules.empty() && by.all_without_rules ? &a.of : first_match(by.rules, by.equivalent, a);
  if (!as || first_match(by.excluded, by.equivalent, a) || !selects_namespace(by.namespaces, a))
    return nullptr;
  auto chosen =
    by.objects.everything() || selects(by.objects, a.object) || selects(by.objects, a.old);
  return chosen ? as : nullptr;
}

bool is_exempt(const admission& a) { return a.of.group == "admissionregistration.k8s.io"; }

bool is_own_event(const admission& a) {
  return a.of.plural == "events" && a.request.fence.has_value();
}

} // namespace troupe::matching
