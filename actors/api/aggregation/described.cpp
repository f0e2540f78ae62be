#include "actors/api/aggregation/described.hpp"

#include "actors/api/discovery/openapi_parts.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/api/peek.hpp"
#include "config/codec/files.hpp"

#include <set>

namespace troupe::aggregation {
namespace {

using nlohmann::json;
using rules::member;
using rules::text_of;

constexpr auto kind_key = "x-kubernetes-group-version-kind";

bool masters_define(const std::string& name) {
  static const auto names = [] {
    auto all = schema::built_in();
    std::set<std::string> out;
    for (const auto& d :
         discovery::definitions_of(*all, {all->resources().begin(), all->resources().end()}))
      out.insert(d.name);
    return out;
  }();
  return names.contains(name);
}

/// Those of `keys` whose values pass `fits`.
template <class Test>
void copy_members(const json& from, std::initializer_list<const char*> keys, Test fits, json& to) {
  for (const char* key : keys)
    if (const auto& value = member(from, key); std::invoke(fits, value))
      to[key] = value;
}

bool is_texts(const json& value) {
  return value.is_array() && std::ranges::all_of(value, &json::is_string);
}

/// The NAME of a reference to `section`NAME; empty: `in` has none.
std::string referred(const json& in, std::string_view section) {
  auto target = text_of(in, "$ref");
  return target.starts_with(section) ? target.substr(section.size()) : std::string{};
}

/// Copies what is sound of one document.
class sieve {
public:
  sieve(const json& document, std::string group) : document_(document), group_(std::move(group)) {}

  json path(const json& in) {
    auto out = json::object();
    for (const char* method : {"get", "put", "post", "delete", "patch"})
      if (member(in, method).is_object())
        out[method] = operation(in[method]);
    add_parameters(in, out);
    return out;
  }

  /// All that the paths so far refer to.
  json definitions() {
    auto out = json::object();
    while (!needed_.empty())
      if (auto name = needed_.extract(needed_.begin()).value(); !out.contains(name))
        out[name] = shape(document_["definitions"][name]);
    return out;
  }

private:
  /// No server describes the kinds of another group.
  bool is_own_kind(const json& kind) const {
    return kind.size() == 3 && text_of(kind, "group") == group_ && !text_of(kind, "version").empty()
           && !text_of(kind, "kind").empty();
  }

  json shape(const json& in) {
    auto out = json::object();
    copy_members(in,
                 {"description", "format", "x-kubernetes-list-type", "x-kubernetes-map-type",
                  "x-kubernetes-patch-merge-key", "x-kubernetes-patch-strategy"},
                 &json::is_string, out);
    copy_members(in,
                 {"x-kubernetes-preserve-unknown-fields", "x-kubernetes-int-or-string",
                  "x-kubernetes-embedded-resource"},
                 &json::is_boolean, out);
    copy_members(in, {"required", "enum", "x-kubernetes-list-map-keys"}, is_texts, out);
    for (const auto& kind : member(in, kind_key))
      if (is_own_kind(kind))
        out[kind_key].push_back(kind);
    auto name = referred(in, "#/definitions/");
    const auto& target = member(member(document_, "definitions"), name);
    auto theirs = !masters_define(name);
    // references to references may go round in a circle
    if (name.empty() || (theirs && (!target.is_object() || target.contains("$ref")))) {
      add_type(in, out);
      return out;
    }
    out["$ref"] = in["$ref"];
    if (theirs)
      needed_.insert(name);
    return out;
  }

  void add_type(const json& in, json& out) {
    auto type = text_of(in, "type");
    if (const auto& fields = member(in, "properties"); fields.is_object()) {
      type = "object";
      for (const auto& [name, field] : fields.items())
        out["properties"][name] = shape(field);
    } else if (type == "array") {
      out["items"] = shape(member(in, "items"));
    } else if (type == "object" && member(in, "additionalProperties").is_object()) {
      out["additionalProperties"] = shape(in["additionalProperties"]);
    }
    for (const char* known : {"object", "array", "string", "integer", "number", "boolean"})
      if (type == known)
        out["type"] = type;
  }

  /// Shared ones are written out, without their descriptions, as the masters' are.
  void add_parameters(const json& in, json& out) {
    auto is_word = [](const json& v) {
      return v.is_string() && v.get_ref<const std::string&>().size() < 64;
    };
    for (const auto& given : member(in, "parameters")) {
      auto shared = referred(given, "#/parameters/");
      const auto& from = shared.empty() ? given : member(member(document_, "parameters"), shared);
      auto one = json::object();
      copy_members(from, {"name", "in", "type"}, is_word, one);
      copy_members(from, {"required", "uniqueItems"}, &json::is_boolean, one);
      if (const auto& body = member(from, "schema"); text_of(one, "in") == "body")
        one["schema"] = shape(json{{"$ref", text_of(body, "$ref").substr(0, 256)}});
      if (one.contains("name") && one.contains("in"))
        out["parameters"].push_back(std::move(one));
    }
  }

  json operation(const json& in) {
    json out{{"responses", json::object()}};
    copy_members(in, {"operationId", "description", "x-kubernetes-action"}, &json::is_string, out);
    copy_members(in, {"produces", "consumes", "tags"}, is_texts, out);
    if (is_own_kind(member(in, kind_key)))
      out[kind_key] = in[kind_key];
    add_parameters(in, out);
    for (const auto& [code, response] : member(in, "responses").items()) {
      out["responses"][code]["description"] = text_of(response, "description");
      if (response.contains("schema"))
        out["responses"][code]["schema"] = shape(response["schema"]);
    }
    return out;
  }

  const json& document_;
  std::string group_;
  std::set<std::string> needed_;
};

/// Puts members in front of those of an object of `document`, without making a tree of megabytes.
void splice(std::string& document, const char* key, const json& members) {
  auto object = api::peek_raw(document, {key});
  if (!object || members.empty())
    return;
  auto text = members.dump();
  text.pop_back();
  document.replace(static_cast<std::size_t>(object->data() - document.data()), 1,
                   *object == "{}" ? text : text + ",");
}

} // namespace

result<std::string> described_part(std::string_view document, const std::string& group,
                                   const std::string& version) {
  OR_RETURN(const auto whole, codec::read_json_file(document));
  const auto root = "/apis/" + group + "/" + version + "/";
  sieve sound{whole, group};
  auto paths = json::object();
  for (const auto& [path, item] : member(whole, "paths").items())
    if (path.starts_with(root))
      paths[path] = sound.path(item);
  return json{{"paths", std::move(paths)}, {"definitions", sound.definitions()}}.dump();
}

std::optional<std::string> with_described(std::string_view own,
                                          const std::vector<group_version_ptr>& all) {
  json more{{"info", json::object()}, {"paths", json::object()}, {"definitions", json::object()}};
  for (const auto& one : all) {
    if (!one->described)
      continue;
    const auto part = json::parse(*one->described);
    for (const char* key : {"paths", "definitions"})
      more[key].insert(part[key].begin(), part[key].end());
  }
  if (own.empty() || more["paths"].empty())
    return std::nullopt;
  if (!own.starts_with('{')) // two messages in a row read as one
    return discovery::to_gnostic(more).append(own);
  std::string out{own};
  for (const char* key : {"paths", "definitions"})
    splice(out, key, more[key]);
  return out;
}

} // namespace troupe::aggregation
