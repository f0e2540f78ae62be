// The documents of OpenAPI v2 and v3.
#include "actors/api/discovery/openapi.hpp"

#include "actors/api/discovery/openapi_parts.hpp"

#include <algorithm>

namespace troupe::discovery {

using schema::catalog;
using schema::resource;

namespace {

std::vector<const resource*> described_resources(const catalog& all, std::string_view group,
                                                 std::string_view version) {
  std::vector<const resource*> out;
  std::ranges::copy_if(all.resources(), std::back_inserter(out), [&](const resource* r) {
    return r->group == group && r->version == version;
  });
  return out;
}

tree schemas_of(const catalog& all, const std::vector<const resource*>& resources,
                const dialect& how) {
  auto out = tree::object();
  for (const auto& d : definitions_of(all, resources))
    out[d.name] = schema_of(*d.of, how);
  for (const auto* r : resources)
    if (auto at = out.find(definition_name(*r)); at != out.end())
      name_kind(*at, *r);
  return out;
}

tree paths_of(const catalog& all, const std::vector<const resource*>& resources, const serves& sub,
              const dialect& how) {
  auto out = tree::object();
  for (const auto* r : resources)
    add_paths(out, all, *r, sub, how);
  return out;
}

tree document_v2(const catalog& all, std::string_view git_version, const serves& sub) {
  std::vector<const resource*> everything(all.resources().begin(), all.resources().end());
  dialect how{.three = false};
  return {{"swagger", "2.0"},
          {"info", {{"title", "Kubernetes"}, {"version", git_version}}},
          {"paths", paths_of(all, everything, sub, how)},
          {"definitions", schemas_of(all, everything, how)}};
}

/// "api/v1" or "apis/apps/v1".
std::string place_of(std::string_view group, std::string_view version) {
  auto out = group.empty() ? std::string{"api"} : "apis/" + std::string{group};
  return out.append("/").append(version);
}

} // namespace

std::string openapi_v2(const catalog& all, std::string_view git_version, const serves& sub) {
  return document_v2(all, git_version, sub).dump();
}

std::string openapi_v2_protobuf(const catalog& all, std::string_view git_version,
                                const serves& sub) {
  return to_gnostic(document_v2(all, git_version, sub));
}

bool openapi_v2_protobuf_wanted(std::string_view accept) {
  constexpr std::string_view old_name = "com.github.proto-openapi.spec.v2@v1.0+protobuf";
  constexpr std::string_view new_name = "com.github.proto-openapi.spec.v2.v1.0+protobuf";
  return accept.find(old_name) != std::string_view::npos
         || accept.find(new_name) != std::string_view::npos;
}

std::string openapi_v3_address(std::string_view group, std::string_view version,
                               std::string_view hash) {
  return ("/openapi/v3/" + place_of(group, version)).append("?hash=").append(hash);
}

std::string openapi_v3_index(
  const catalog& all,
  const std::function<std::string(std::string_view group, std::string_view version)>& hash_of) {
  auto paths = tree::object();
  for (const auto* r : all.resources()) {
    auto key = place_of(r->group, r->version);
    if (!paths.contains(key))
      paths[key]["serverRelativeURL"] =
        openapi_v3_address(r->group, r->version, hash_of(r->group, r->version));
  }
  return tree{{"paths", std::move(paths)}}.dump();
}

std::optional<std::string> openapi_v3(const catalog& all, std::string_view group,
                                      std::string_view version, std::string_view git_version,
                                      const serves& sub) {
  auto resources = described_resources(all, group, version);
  if (resources.empty())
    return {};
  dialect how{.three = true};
  return tree{{"openapi", "3.0.0"},
              {"info", {{"title", "Kubernetes"}, {"version", git_version}}},
              {"paths", paths_of(all, resources, sub, how)},
              {"components", {{"schemas", schemas_of(all, resources, how)}}}}
    .dump();
}

} // namespace troupe::discovery
