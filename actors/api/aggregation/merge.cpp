#include "actors/api/aggregation/merge.hpp"

#include "actors/api/aggregation/described.hpp"
#include "actors/api/pipeline/context.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/codec/json.hpp"
#include "config/schema/walk.hpp"

#include <algorithm>

namespace troupe::aggregation {
namespace {

using nlohmann::json;
using rules::member;
using rules::text_of;

/// The entry of `list` that has `name` at the JSON pointer `where`; appended if there is none.
json& entry_named(json& list, const char* where, const std::string& name) {
  const json::json_pointer at{where};
  for (auto& one : list)
    if (one[at] == name)
      return one;
  list.emplace_back()[at] = name;
  return list.back();
}

/// An APIResourceList as aggregated discovery has it.
json resources_of(const group_version& of) {
  auto out = json::array();
  const auto list = pipeline::read_tree(of.resources);
  for (const auto& one : member(list, "resources")) {
    auto name = text_of(one, "name");
    auto slash = name.find('/');
    auto* to = &entry_named(out, "/resource", name.substr(0, slash));
    (*to)["scope"] = member(one, "namespaced") == true ? "Namespaced" : "Cluster";
    to->emplace("responseKind", json::object()); // of one that has subresources alone
    if (slash == std::string::npos)
      (*to)["singularResource"] = text_of(one, "singularName");
    else
      to = &(*to)["subresources"].emplace_back(json{{"subresource", name.substr(slash + 1)}});
    (*to)["responseKind"] = {{"group", one.value("group", of.group)},
                             {"version", one.value("version", of.version)},
                             {"kind", text_of(one, "kind")}};
    for (const char* key : {"verbs", "shortNames", "categories"})
      if (one.contains(key))
        (*to)[key] = one[key];
  }
  return out;
}

void add_to_group(json& group, const group_version& one) {
  group["name"] = one.group;
  entry_named(group["versions"], "/version", one.version)["groupVersion"] =
    one.group + "/" + one.version;
  group["preferredVersion"] = group["versions"][0];
}

void add_to(json& document, std::string_view path, const group_version& one) {
  auto own_path = "/apis/" + one.group + "/" + one.version;
  if (path == "/openapi/v3") {
    document["paths"][own_path.substr(1)]["serverRelativeURL"] = "/openapi/v3" + own_path;
  } else if (path != "/apis") {
    add_to_group(document, one);
  } else if (document.contains("groups")) {
    add_to_group(entry_named(document["groups"], "/name", one.group), one);
  } else {
    auto& group = entry_named(document["items"], "/metadata/name", one.group);
    auto& version = entry_named(group["versions"], "/version", one.version);
    version["resources"] = resources_of(one);
    version["freshness"] = one.serve || !one.routes.empty() ? "Current" : "Stale";
  }
}

/// Documents are recognized by their first member.
std::string with_kind_first(json document) {
  auto kind = text_of(document, "kind");
  document.erase("kind");
  return kind.empty() ? document.dump() : R"({"kind":")" + kind + "\"," + document.dump().substr(1);
}

} // namespace

result<std::string> checked_resources(std::string_view body) {
  const auto& type =
    *schema::built_in()->definition("io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList");
  auto tree = codec::read_json(body);
  if (!tree || !tree->is_object() || !schema::check_types(type, *tree, 1).empty())
    return pipeline::bad_request("the answer is no APIResourceList");
  schema::prune(type, *tree);
  schema::normalize(type, *tree);
  return tree->dump();
}

std::optional<std::string> merged(std::string_view path, std::string_view own,
                                  const std::vector<group_version_ptr>& all) {
  if (path == "/openapi/v2")
    return with_described(own, all);
  json document;
  for (const auto& one : all) {
    auto group_path = "/apis/" + one->group;
    if (one->serve && path == group_path + "/" + one->version)
      return with_kind_first(pipeline::read_tree(one->resources));
    auto described = path == "/openapi/v3" && one->has_openapi && !one->routes.empty();
    if (path != "/apis" && path != group_path && !described)
      continue;
    if (document.is_null())
      document =
        own.empty() ? json{{"kind", "APIGroup"}, {"apiVersion", "v1"}} : pipeline::read_tree(own);
    add_to(document, path, *one);
  }
  return document.is_null() ? std::nullopt : std::optional{with_kind_first(std::move(document))};
}

} // namespace troupe::aggregation
