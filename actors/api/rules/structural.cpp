// Kubernetes' rules for schemas of custom kinds, in its words.
#include "actors/api/rules/structural.hpp"

#include "actors/api/rules/cel_rules.hpp"
#include "config/schema/pattern.hpp"
#include "config/schema/structural.hpp"
#include "config/schema/walk.hpp"

#include <algorithm>
#include <array>
#include <re2/re2.h>
#include <set>

namespace troupe::rules {
namespace {

enum class level : std::uint8_t { root, item, field };

constexpr std::array<std::string_view, 6> type_names{"array",  "boolean", "integer",
                                                     "number", "object",  "string"};
constexpr std::array<std::string_view, 3> list_types{"atomic", "map", "set"};
constexpr std::array<std::string_view, 2> map_types{"atomic", "granular"};
constexpr std::size_t deepest = 200;

bool flag(const json& schema, const char* key) { return member(schema, key) == json(true); }
bool is_object(const json& schema, const char* key) { return member(schema, key).is_object(); }

/// anyOf: integer or string, by itself or as the first of allOf.
bool says_int_or_string(const json& any_of) {
  return any_of.is_array() && any_of.size() == 2 && any_of[0] == json{{"type", "integer"}}
         && any_of[1] == json{{"type", "string"}};
}

/// What may stand in no schema.
void check_unsupported(const json& s, const field_path& at, field_errors& out) {
  for (const char* key :
       {"$ref", "id", "definitions", "dependencies", "additionalItems", "patternProperties"})
    if (const auto& given = member(s, key); !given.is_null() && given != "")
      out.forbidden(at / key, std::string{key} + " is not supported");
  if (flag(s, "uniqueItems"))
    out.forbidden(at / "uniqueItems",
                  "uniqueItems cannot be set to true since the runtime complexity becomes "
                  "quadratic");
}

void check_pattern(const json& s, const field_path& at, field_errors& out) {
  auto pattern = text_of(s, "pattern");
  if (pattern.empty())
    return;
  re2::RE2 compiled{schema::re2_form(pattern), re2::RE2::Quiet};
  if (!compiled.ok())
    out.invalid(at / "pattern", pattern,
                "must be a valid regular expression, but isn't: " + compiled.error());
}

/// The keys of a list that is a map: names of scalars that every entry has.
void check_list_keys(const json& s, const field_path& at, field_errors& out) {
  const auto& items = member(s, "items");
  const auto& keys = member(s, "x-kubernetes-list-map-keys");
  auto keys_at = at / "x-kubernetes-list-map-keys";
  if (!keys.is_array() || keys.empty())
    return out.required(keys_at, "must not be empty if x-kubernetes-list-type is map");
  if (!items.is_object())
    return out.required(at / "items", "must have a schema if x-kubernetes-list-type is map");
  if (text_of(items, "type") != "object")
    out.invalid(at / "items" / "type", member(items, "type"),
                "must be object if parent array's x-kubernetes-list-type is map");
  std::set<std::string> seen;
  const auto& required = member(items, "required");
  for (std::size_t i = 0; i < keys.size(); ++i) {
    auto name = keys[i].get<std::string>();
    if (!seen.insert(name).second) {
      out.duplicate(keys_at[i], name);
      continue;
    }
    auto key_at = (at / "items" / "properties").key(name);
    const auto& of = member(member(items, "properties"), name);
    if (!of.is_object()) {
      out.invalid(keys_at[i], name, "entries must all be names of item properties");
      continue;
    }
    if (auto type = text_of(of, "type"); type == "array" || type == "object")
      out.invalid(key_at / "type", type,
                  "must be a scalar type if parent array's x-kubernetes-list-type is map");
    auto always = required.is_array()
                  && std::find(required.begin(), required.end(), json(name)) != required.end();
    if (!always && member(of, "default").is_null())
      out.required(key_at / "default", "this property is in x-kubernetes-list-map-keys, so it must "
                                       "have a default or be a required property");
    if (flag(of, "nullable"))
      out.forbidden(key_at / "nullable",
                    "this property is in x-kubernetes-list-map-keys, so it cannot be nullable");
  }
}

/// The elements of a list that is a set: scalars, or what is replaced as a whole.
void check_set_items(const json& s, const field_path& at, field_errors& out) {
  const auto& items = member(s, "items");
  if (!items.is_object())
    return;
  auto type = text_of(items, "type");
  if (flag(items, "nullable"))
    out.forbidden(at / "items" / "nullable",
                  "cannot be nullable when x-kubernetes-list-type is set");
  if (type == "object" && text_of(items, "x-kubernetes-map-type") != "atomic")
    out.invalid(at / "items" / "x-kubernetes-map-type", member(items, "x-kubernetes-map-type"),
                "must be atomic as item of a list with x-kubernetes-list-type=set");
  auto inner = text_of(items, "x-kubernetes-list-type");
  if (type == "array" && !inner.empty() && inner != "atomic")
    out.invalid(at / "items" / "x-kubernetes-list-type", inner,
                "must be atomic as item of a list with x-kubernetes-list-type=set");
}

void check_list_type(const json& s, const field_path& at, field_errors& out) {
  auto type = text_of(s, "type");
  auto need = [&](const char* wanted, const char* key) {
    auto why = "must be " + std::string{wanted} + " if " + key + " is specified";
    if (type.empty())
      out.required(at / "type", why);
    else if (type != wanted)
      out.invalid(at / "type", type, why);
  };
  const auto& list = member(s, "x-kubernetes-list-type");
  if (list.is_string()) {
    if (std::find(list_types.begin(), list_types.end(), list.get<std::string>())
        == list_types.end())
      out.not_supported(at / "x-kubernetes-list-type", list, list_types);
    need("array", "x-kubernetes-list-type");
    if (list == "map")
      check_list_keys(s, at, out);
    else if (list == "set")
      check_set_items(s, at, out);
  }
  const auto& keys = member(s, "x-kubernetes-list-map-keys");
  if (keys.is_array() && !keys.empty() && list != "map") {
    constexpr auto why = "must be map if x-kubernetes-list-map-keys is non-empty";
    if (list.is_null())
      out.required(at / "x-kubernetes-list-type", why);
    else
      out.invalid(at / "x-kubernetes-list-type", list, why);
  }
  const auto& map = member(s, "x-kubernetes-map-type");
  if (map.is_string()) {
    if (std::find(map_types.begin(), map_types.end(), map.get<std::string>()) == map_types.end())
      out.not_supported(at / "x-kubernetes-map-type", map, map_types);
    need("object", "x-kubernetes-map-type");
  }
}

void check_type(const json& s, level where, const field_path& at, field_errors& out) {
  auto type = text_of(s, "type");
  if (type == "null")
    out.forbidden(at / "type", "type cannot be set to null, use nullable as an alternative");
  else if (!type.empty()
           && std::find(type_names.begin(), type_names.end(), type) == type_names.end())
    out.not_supported(at / "type", type, type_names);
  auto open =
    flag(s, "x-kubernetes-int-or-string") || flag(s, "x-kubernetes-preserve-unknown-fields");
  if (flag(s, "x-kubernetes-embedded-resource") && type != "object") {
    constexpr auto why = "must be object if x-kubernetes-embedded-resource is true";
    if (type.empty())
      out.required(at / "type", why);
    else
      out.invalid(at / "type", type, why);
  } else if (type.empty() && (!open || where == level::root)) {
    out.required(at / "type", where == level::root   ? "must not be empty at the root"
                              : where == level::item ? "must not be empty for specified array items"
                                                     : "must not be empty for specified object "
                                                       "fields");
  } else if (where == level::root && type != "object") {
    out.invalid(at / "type", type, "must be object at the root");
  }
  if (type == "array" && member(s, "items").is_null())
    out.required(at / "items", "must be specified");
}

void check_extensions(const json& s, const field_path& at, field_errors& out) {
  if (member(s, "x-kubernetes-preserve-unknown-fields") == json(false))
    out.invalid(at / "x-kubernetes-preserve-unknown-fields", false, "must be true or undefined");
  if (flag(s, "x-kubernetes-int-or-string")) {
    for (const char* key :
         {"x-kubernetes-preserve-unknown-fields", "x-kubernetes-embedded-resource"})
      if (flag(s, key))
        out.invalid(at / key, true, "must be false if x-kubernetes-int-or-string is true");
  }
  if (flag(s, "x-kubernetes-embedded-resource") && !flag(s, "x-kubernetes-preserve-unknown-fields")
      && !is_object(s, "properties"))
    out.required(at / "properties", "must not be empty if x-kubernetes-embedded-resource is true "
                                    "without x-kubernetes-preserve-unknown-fields");
}

/// Of an object that has apiVersion, kind and metadata whatever is said.
void check_head(const json& s, level where, const field_path& at, field_errors& out) {
  const auto& named = member(s, "properties");
  if (!named.is_object() || (where != level::root && !flag(s, "x-kubernetes-embedded-resource")))
    return;
  auto properties = at / "properties";
  for (const char* key : {"apiVersion", "kind"})
    if (const auto& of = member(named, key); of.is_object() && text_of(of, "type") != "string")
      out.invalid(properties.key(key) / "type", member(of, "type"), "must be string");
  const auto& meta = member(named, "metadata");
  if (!meta.is_object())
    return;
  if (text_of(meta, "type") != "object")
    out.invalid(properties.key("metadata") / "type", member(meta, "type"), "must be object");
  if (where != level::root)
    return;
  for (const auto& [key, value] : meta.items()) {
    auto fine = key == "type" || key == "description";
    if (key == "properties" && value.is_object()) {
      fine = true;
      for (auto p = value.begin(); p != value.end(); ++p)
        fine = fine && (p.key() == "name" || p.key() == "generateName");
    }
    if (!fine)
      return out.forbidden(properties.key("metadata"),
                           "must not specify anything other than name and generateName, but "
                           "metadata is implicitly specified");
  }
}

void check_nested(const json& v, const json* structure, const field_path& at, field_errors& out);

/// The value validations of a schema: allOf, anyOf, oneOf, not.
void check_alternatives(const json& s, const json* structure, const field_path& at,
                        field_errors& out) {
  auto free = flag(s, "x-kubernetes-int-or-string");
  for (const char* key : {"allOf", "anyOf", "oneOf"}) {
    const auto& list = member(s, key);
    if (!list.is_array() || (free && std::string_view{key} == "anyOf" && says_int_or_string(list)))
      continue;
    for (std::size_t i = 0; i < list.size(); ++i) {
      auto allowed = free && std::string_view{key} == "allOf" && i == 0
                     && says_int_or_string(member(list[i], "anyOf"));
      if (!allowed)
        check_nested(list[i], structure, (at / key)[i], out);
    }
  }
  if (is_object(s, "not"))
    check_nested(member(s, "not"), structure, at / "not", out);
}

/// Inside of a value validation nothing may be said of types, and only of what has one.
void check_nested(const json& v, const json* structure, const field_path& at, field_errors& out) {
  check_pattern(v, at, out);
  check_unsupported(v, at, out);
  constexpr std::array<std::pair<const char*, const char*>, 13> banned{{
    {"type", "must be empty to be structural"},
    {"title", "must be empty to be structural"},
    {"description", "must be empty to be structural"},
    {"default", "must be undefined to be structural"},
    {"nullable", "must be false to be structural"},
    {"additionalProperties", "must be undefined to be structural"},
    {"x-kubernetes-preserve-unknown-fields", "must be false to be structural"},
    {"x-kubernetes-embedded-resource", "must be false to be structural"},
    {"x-kubernetes-int-or-string", "must be false to be structural"},
    {"x-kubernetes-list-type", "must be undefined to be structural"},
    {"x-kubernetes-list-map-keys", "must be empty to be structural"},
    {"x-kubernetes-map-type", "must be undefined to be structural"},
    {"x-kubernetes-validations", "must be empty to be structural"},
  }};
  for (const auto& [key, why] : banned)
    if (const auto& given = member(v, key);
        !given.is_null() && given != json(false) && given != "" && given != json::array())
      out.forbidden(at / key, why);
  check_alternatives(v, structure, at, out);
  const auto& named = member(v, "properties");
  if (named.is_object())
    for (const auto& [name, one] : named.items()) {
      auto there = (at / "properties").key(name);
      if (name == "metadata")
        out.forbidden(there, "must not be specified in a nested context");
      const json* below = nullptr;
      if (structure) {
        if (const auto& own = member(member(*structure, "properties"), name); own.is_object())
          below = &own;
        else if (const auto& any = member(*structure, "additionalProperties"); any.is_object())
          below = &any;
      }
      if (!below && !(structure && flag(*structure, "x-kubernetes-preserve-unknown-fields")))
        out.required(there, "must be specified outside of the value validation too, to be "
                            "structural");
      check_nested(one, below, there, out);
    }
  if (is_object(v, "items")) {
    const json* below =
      structure && is_object(*structure, "items") ? &member(*structure, "items") : nullptr;
    if (!below)
      out.required(at / "items", "must be specified outside of the value validation too, to be "
                                 "structural");
    check_nested(member(v, "items"), below, at / "items", out);
  }
}

class structure {
public:
  explicit structure(field_errors& out) : out_(out) {}

  void check(const json& s, level where, const field_path& at, std::size_t depth) {
    if (depth > deepest)
      return out_.forbidden(at, "the schema is nested too deeply");
    if (!s.is_object())
      return out_.invalid(at, s, "must be a schema");
    check_unsupported(s, at, out_);
    check_pattern(s, at, out_);
    check_type(s, where, at, out_);
    check_extensions(s, at, out_);
    check_list_type(s, at, out_);
    check_head(s, where, at, out_);
    check_alternatives(s, &s, at, out_);
    check_parts(s, where, at, depth);
  }

private:
  void check_parts(const json& s, level where, const field_path& at, std::size_t depth) {
    const auto& named = member(s, "properties");
    const auto& others = member(s, "additionalProperties");
    if (!others.is_null()) {
      auto there = at / "additionalProperties";
      if (others == json(false))
        out_.forbidden(there, "additionalProperties cannot be set to false");
      if (named.is_object() && !named.empty())
        out_.forbidden(there, "additionalProperties and properties are mutual exclusive");
      if (where == level::root)
        out_.forbidden(there, "must not be used at the root");
      if (flag(s, "x-kubernetes-embedded-resource"))
        out_.forbidden(there, "must not be used if x-kubernetes-embedded-resource is set");
      if (others.is_object())
        check(others, level::field, there, depth + 1);
    }
    if (named.is_object())
      for (const auto& [name, one] : named.items())
        if (where != level::root || name != "metadata")
          check(one, level::field, (at / "properties").key(name), depth + 1);
    const auto& items = member(s, "items");
    if (items.is_array())
      out_.forbidden(at / "items", "items must be a schema object and not an array");
    else if (!items.is_null())
      check(items, level::item, at / "items", depth + 1);
  }

  field_errors& out_;
};

bool has_rules(const json& s) {
  return s.is_object()
         && (s.contains("x-kubernetes-validations") || std::any_of(s.begin(), s.end(), has_rules));
}

const schema::type& metadata_type() {
  return *schema::built_in()->definition("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");
}

/// Defaults are what the schema takes, and nothing that would be pruned.
class defaults {
public:
  explicit defaults(field_errors& out) : out_(out), meta_(metadata_type()) {}

  void check(const json& s, const field_path& at) {
    if (!s.is_object())
      return;
    const auto& value = member(s, "default");
    if (!value.is_null())
      check_one(s, value, at / "default");
    if (const auto& named = member(s, "properties"); named.is_object())
      for (const auto& [name, one] : named.items())
        check(one, (at / "properties").key(name));
    check(member(s, "items"), at / "items");
    check(member(s, "additionalProperties"), at / "additionalProperties");
  }

private:
  void check_one(const json& s, const json& value, const field_path& at) {
    schema::arena held;
    const auto* of = schema::type_of_part(held, s, meta_);
    auto kept = value;
    schema::prune(*of, kept);
    if (kept != value)
      out_.invalid(at, value, "must not have unspecified fields");
    schema::apply_defaults(*of, kept);
    auto faults = schema::check_values(*of, kept);
    if (faults.empty() && out_.empty())
      check_by_rules(*of, kept, nullptr, out_, at);
    for (auto& wrong : faults) {
      auto where = wrong.field.empty() || wrong.field == "<nil>"
                     ? at.text()
                     : at.text() + (wrong.field.front() == '[' ? "" : ".") + wrong.field;
      out_.add({where, wrong.type, wrong.message});
    }
  }

  field_errors& out_;
  const schema::type& meta_;
};

} // namespace

void check_structural(const json& schema, const field_path& at, field_errors& out) {
  auto before = out.causes().size();
  structure{out}.check(schema, level::root, at, 0);
  if (out.causes().size() != before) // no type can be made of it
    return;
  if (has_rules(schema)) {
    schema::arena held;
    check_rules_of_schema(*schema::type_of_root(held, schema, metadata_type(), {}), at, out);
  }
  defaults{out}.check(schema, at);
}

const json* schema_at(const json& root, const std::vector<std::string>& path) {
  const json* at = &root;
  for (const auto& name : path) {
    const auto& named = member(*at, "properties");
    auto found = named.is_object() ? named.find(name) : named.end();
    if (found == named.end())
      return nullptr;
    at = &*found;
  }
  return at;
}

} // namespace troupe::rules
