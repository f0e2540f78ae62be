// CustomResourceDefinitions: names, versions, subresources, columns; their schemas are checked in
// structural.cpp.
#include "actors/api/rules/defaults.hpp"
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "actors/api/rules/structural.hpp"
#include "actors/api/rules/webhooks.hpp"
#include "config/schema/definition.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

namespace troupe::rules {
namespace {

constexpr std::array<std::string_view, 2> scopes{"Cluster", "Namespaced"};
constexpr std::array<std::string_view, 1> strategies{"None"};
constexpr std::array<std::string_view, 5> column_types{"boolean", "date", "integer", "number",
                                                       "string"};
constexpr std::array<std::string_view, 11> column_formats{
  "byte",  "date",  "date-time", "double",   "email", "float",
  "int32", "int64", "name",      "password", ""};
constexpr std::size_t most_selectable = 8;
constexpr auto approval = "api-approved.kubernetes.io";

std::string lower(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(), [](unsigned char c) {
    return static_cast<char>(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
  });
  return text;
}

void check_mixed_case(const json& names, const char* key, const field_path& at, field_errors& out) {
  auto text = text_of(names, key);
  if (text.empty())
    return out.required(at / key);
  if (auto why = dns_1035_label(lower(text)); !why.empty())
    out.invalid(at / key, text, "may have mixed case, but should otherwise match: " + why);
}

void check_each(const json& names, const char* key, const field_path& at, field_errors& out) {
  const auto& list = member(names, key);
  if (!list.is_array())
    return;
  for (std::size_t i = 0; i < list.size(); ++i)
    if (auto why = dns_1035_label(list[i].get<std::string>()); !why.empty())
      out.invalid((at / key)[i], list[i], why);
}

void check_names(const json& names, const field_path& at, field_errors& out) {
  check_name(names, "plural", dns_1035_label, at, out);
  check_form(names, "singular", dns_1035_label, at, out);
  check_mixed_case(names, "kind", at, out);
  check_mixed_case(names, "listKind", at, out);
  check_each(names, "shortNames", at, out);
  check_each(names, "categories", at, out);
  auto kind = text_of(names, "kind");
  if (!kind.empty() && kind == text_of(names, "listKind"))
    out.invalid(at / "listKind", kind, "kind and listKind may not be the same");
}

void check_group(const json& tree, const field_path& spec, field_errors& out) {
  auto group = text_of(member(tree, "spec"), "group");
  if (group.empty())
    return out.required(spec / "group");
  if (auto why = dns_subdomain(group); !why.empty())
    return out.invalid(spec / "group", group, why);
  if (group.find('.') == group.npos)
    out.invalid(spec / "group", group, "should be a domain with at least one dot");
  auto guarded = [&](std::string_view domain) {
    return group == domain || group.ends_with("." + std::string{domain});
  };
  if ((guarded("k8s.io") || guarded("kubernetes.io"))
      && text_of(member(member(tree, "metadata"), "annotations"), approval).empty())
    out.required(field_path{"metadata.annotations"}.key(approval),
                 "protected groups must have approval annotation \"api-approved.kubernetes.io\", "
                 "see https://github.com/kubernetes/enhancements/pull/1111");
}

/// A kind of our own stays one: its objects lie where those of the definition would.
void check_built_in(const json& spec, const field_path& names, field_errors& out) {
  auto group = text_of(spec, "group");
  auto plural = text_of(member(spec, "names"), "plural");
  auto kind = text_of(member(spec, "names"), "kind");
  for (const auto* r : schema::built_in()->resources()) {
    if (r->group != group || (r->plural != plural && r->kind != kind))
      continue;
    auto by_plural = r->plural == plural;
    return out.invalid(names / (by_plural ? "plural" : "kind"), by_plural ? plural : kind,
                       "is built into this server");
  }
}

/// A path of members that starts below one of `roots`.
bool starts_below(const std::string& text, std::initializer_list<const char*> roots) {
  auto path = schema::member_path(text);
  return path && path->size() > 1 && std::any_of(roots.begin(), roots.end(), [&](const char* r) {
           return path->front() == r;
         });
}

void check_scale(const json& scale, const field_path& at, field_errors& out) {
  auto check = [&](const char* key, std::initializer_list<const char*> roots, const char* why,
                   bool required) {
    auto text = text_of(scale, key);
    if (text.empty()) {
      if (required)
        out.required(at / key);
    } else if (!starts_below(text, roots)) {
      out.invalid(at / key, text, why);
    }
  };
  check("specReplicasPath", {"spec"}, "should be a json path under .spec", true);
  check("statusReplicasPath", {"status"}, "should be a json path under .status", true);
  check("labelSelectorPath", {"spec", "status"},
        "should be a json path under either .spec or .status", false);
}

/// A path in the form of kubectl's templates: members, indexes, filters.
bool is_json_path(std::string_view path) {
  if (!path.starts_with('.') && !path.starts_with('['))
    return false;
  int open = 0;
  for (char c : path) {
    open += c == '[' ? 1 : c == ']' ? -1 : 0;
    if (open < 0 || open > 1 || c == '{' || c == '}')
      return false;
  }
  return open == 0 && path.find("..") == path.npos;
}

void check_columns(const json& columns, const field_path& at, field_errors& out) {
  if (!columns.is_array())
    return;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const auto& c = columns[i];
    auto here = at[i];
    if (text_of(c, "name").empty())
      out.required(here / "name");
    auto type = text_of(c, "type");
    if (type.empty())
      out.required(here / "type", "must be one of boolean,date,integer,number,string");
    else if (std::find(column_types.begin(), column_types.end(), type) == column_types.end())
      out.invalid(here / "type", type, "must be one of boolean,date,integer,number,string");
    auto format = text_of(c, "format");
    if (std::find(column_formats.begin(), column_formats.end(), format) == column_formats.end())
      out.invalid(here / "format", format,
                  "must be one of byte,date,date-time,double,float,int32,int64,name,password");
    auto path = text_of(c, "jsonPath");
    if (path.empty())
      out.required(here / "jsonPath", "must be specified");
    else if (!is_json_path(path))
      out.invalid(here / "jsonPath", path, "must be a simple JSON path that starts with a '.'");
  }
}

void check_selectable(const json& version, const field_path& at, field_errors& out) {
  const auto& fields = member(version, "selectableFields");
  if (!fields.is_array())
    return;
  if (fields.size() > most_selectable)
    out.too_many(at, fields.size(), most_selectable);
  std::set<std::string> seen;
  const auto& root = member(member(version, "schema"), "openAPIV3Schema");
  for (std::size_t i = 0; i < fields.size(); ++i) {
    auto here = at[i] / "jsonPath";
    auto text = text_of(fields[i], "jsonPath");
    auto path = schema::member_path(text);
    if (text.empty()) {
      out.required(here);
    } else if (!path) {
      out.invalid(here, text, "is an invalid path");
    } else if (path->front() == "metadata") {
      out.invalid(here, text, "must not point to fields in metadata");
    } else if (const auto* of = schema_at(root, *path); !of) {
      out.invalid(here, text, "is an invalid path: does not refer to a valid field");
    } else if (auto type = text_of(*of, "type");
               type != "string" && type != "integer" && type != "boolean") {
      out.invalid(here, text,
                  "is an invalid path: must point to a field of type string, boolean or integer. "
                  "Enum string fields and strings with formats are allowed.");
    }
    if (!seen.insert(text).second)
      out.duplicate(here, text);
  }
}

/// Where Kubernetes names a part of a version: what all versions say alike it keeps, and checks,
/// once for all of them.
class places {
public:
  places(const json& versions, const field_path& spec) : versions_(versions), spec_(spec) {}

  /// Nothing when an earlier version stands for this one.
  std::optional<field_path> of(std::size_t version, const char* part, const char* shared) const {
    auto same = std::all_of(versions_.begin(), versions_.end(), [&](const json& v) {
      return member(v, part) == member(versions_[0], part);
    });
    if (!same)
      return (spec_ / "versions")[version] / part;
    return version == 0 ? std::optional{spec_ / shared} : std::nullopt;
  }

private:
  const json& versions_;
  const field_path& spec_;
};

void check_version(const json& v, std::size_t number, const places& where, const field_path& at,
                   field_errors& out) {
  check_name(v, "name", dns_1035_label, at, out);
  if (auto said = text_of(v, "deprecationWarning"); !said.empty()) {
    if (member(v, "deprecated") != json(true))
      out.invalid(at / "deprecationWarning", said, "can only be set for deprecated versions");
    if (said.size() > 256)
      out.too_long(at / "deprecationWarning", 256);
  }
  const auto& schema = member(member(v, "schema"), "openAPIV3Schema");
  if (!schema.is_object())
    out.required(at / "schema" / "openAPIV3Schema", "schemas are required");
  else if (auto there = where.of(number, "schema", "validation"))
    check_structural(schema, *there / "openAPIV3Schema", out);
  if (const auto& scale = member(member(v, "subresources"), "scale"); scale.is_object())
    if (auto there = where.of(number, "subresources", "subresources"))
      check_scale(scale, *there / "scale", out);
  if (auto there = where.of(number, "additionalPrinterColumns", "additionalPrinterColumns"))
    check_columns(member(v, "additionalPrinterColumns"), *there, out);
  auto fields = where.of(number, "selectableFields", "selectableFields");
  if (fields || where.of(number, "schema", "validation")) // they are fields of its own schema
    check_selectable(v, fields.value_or(field_path{"spec.selectableFields"}), out);
}

void check_versions(const json& spec, const field_path& spec_at, field_errors& out) {
  const auto& versions = member(spec, "versions");
  const auto at = spec_at / "versions";
  if (!versions.is_array() || versions.empty())
    return out.required(at, "must have at least one version");
  const places where{versions, spec_at};
  std::set<std::string> seen;
  std::size_t stored = 0;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    check_version(versions[i], i, where, at[i], out);
    stored += member(versions[i], "storage") == json(true) ? 1 : 0;
    if (auto name = text_of(versions[i], "name"); !seen.insert(name).second)
      out.duplicate(at[i] / "name", name);
  }
  if (stored != 1)
    out.invalid(at, static_cast<std::int64_t>(stored),
                "must have exactly one version marked as storage version");
}

void check_conversion(const json& spec, const field_path& at, field_errors& out) {
  const auto& conversion = member(spec, "conversion");
  auto strategy = text_of(conversion, "strategy");
  if (strategy == "Webhook") {
    const auto& hook = member(conversion, "webhook");
    check_client_config(member(hook, "clientConfig"), at / "webhook" / "clientConfig", out);
    return check_review_versions(member(hook, "conversionReviewVersions"),
                                 at / "webhook" / "conversionReviewVersions", out);
  }
  if (!strategy.empty() && strategy != "None")
    out.not_supported(at / "strategy", strategy, strategies);
  if (member(conversion, "webhook").is_object())
    out.forbidden(at / "webhook", "should not be set when strategy is not set to Webhook");
}

/// Every version that something may be stored in is still there.
void check_stored_versions(const json& tree, field_errors& out) {
  const auto& stored = member(member(tree, "status"), "storedVersions");
  const auto& versions = member(member(tree, "spec"), "versions");
  if (!stored.is_array() || !versions.is_array())
    return;
  for (std::size_t i = 0; i < stored.size(); ++i)
    if (std::none_of(versions.begin(), versions.end(),
                     [&](const json& v) { return member(v, "name") == stored[i]; }))
      out.invalid(field_path{"status.storedVersions"}[i], stored[i],
                  "must appear in spec.versions");
}

} // namespace

void check_custom_definition(const json& tree, const json* old, field_errors& out) {
  const field_path at{"spec"};
  const auto& spec = member(tree, "spec");
  const auto& names = member(spec, "names");
  auto wanted = text_of(names, "plural") + "." + text_of(spec, "group");
  if (auto name = text_of(member(tree, "metadata"), "name"); name != wanted)
    out.invalid(field_path{"metadata.name"}, name, "must be spec.names.plural+\".\"+spec.group");
  check_group(tree, at, out);
  check_names(names, at / "names", out);
  check_built_in(spec, at / "names", out);
  auto scope = text_of(spec, "scope");
  if (scope.empty())
    out.required(at / "scope");
  else if (std::find(scopes.begin(), scopes.end(), scope) == scopes.end())
    out.not_supported(at / "scope", scope, scopes);
  check_versions(spec, at, out);
  if (member(spec, "preserveUnknownFields") == json(true))
    out.invalid(at / "preserveUnknownFields", true, "must be false");
  check_conversion(spec, at / "conversion", out);
  check_stored_versions(tree, out);
  if (!old)
    return;
  const auto& was = member(*old, "spec");
  check_same(spec, was, "group", at, out);
  check_same(names, member(was, "names"), "plural", at / "names", out);
  if (schema::is_established(*old)) {
    check_same(spec, was, "scope", at, out);
    check_same(names, member(was, "names"), "kind", at / "names", out);
  }
}

void default_custom_definition(json& tree) {
  auto spec = tree.find("spec");
  if (spec == tree.end() || !spec->contains("names"))
    return;
  auto& names = (*spec)["names"];
  auto kind = text_of(names, "kind");
  if (text_of(names, "singular").empty())
    names["singular"] = lower(kind);
  if (text_of(names, "listKind").empty() && !kind.empty())
    names["listKind"] = kind + "List";
}

} // namespace troupe::rules
