#include "actors/api/worker/documents.hpp"

#include "actors/api/discovery/openapi.hpp"
#include "config/base/architecture.hpp"
#include "config/pki/key.hpp"

#include <algorithm>

namespace troupe::api_worker {
namespace {

constexpr std::string_view json_type = "application/json";

std::string_view path_of(std::string_view target) { return target.substr(0, target.find('?')); }

/// "apps/v1" behind a prefix such as "/apis/".
struct group_version {
  std::string_view group;
  std::string_view version; // empty: only a group was named
};
group_version parse_group(std::string_view rest) {
  if (rest.ends_with('/'))
    rest.remove_suffix(1);
  auto slash = rest.find('/');
  if (slash == std::string_view::npos)
    return {rest, {}};
  return {rest.substr(0, slash), rest.substr(slash + 1)};
}

/// The value of an option; empty: it is not there.
std::string_view option(std::string_view query, std::string_view name) {
  while (!query.empty()) {
    auto end = std::min(query.find('&'), query.size());
    auto one = query.substr(0, end);
    query.remove_prefix(std::min(end + 1, query.size()));
    if (one.starts_with(name) && one.substr(name.size()).starts_with('='))
      return one.substr(name.size() + 1);
  }
  return {};
}

api::response not_found() {
  return api::status_of(
    {.reason = reason::not_found, .message = "the server could not find the requested resource"},
    {});
}

/// An answer of another form of the same has the same tag: Vary tells them apart.
api::response answer(const shared_bytes& text, const std::string& tag,
                     std::string_view content_type) {
  api::response out;
  out.content_type = content_type;
  out.body = text;
  out.fields = {{"ETag", '"' + tag + '"'}, {"Vary", "Accept"}};
  return out;
}

} // namespace

documents::documents(std::string version) : version_(std::move(version)) {}

void documents::follow(const schema::catalog_ptr& kinds) const {
  if (made_of_ != kinds)
    made_.clear();
  made_of_ = kinds;
}

api::response documents::served(const question& what, const std::string& key,
                                std::string_view content_type, const maker& make) const {
  std::lock_guard guard{lock_};
  follow(what.kinds);
  auto found = made_.find(key);
  if (found == made_.end()) {
    auto made = make();
    if (!made)
      return not_found();
    auto tag = pki::sha256_hex(*made);
    found = made_.emplace(key, document{share(std::move(*made)), std::move(tag)}).first;
  }
  return answer(found->second.text, found->second.tag, content_type);
}

api::response documents::discovery(const question& what) const {
  const auto& [path, accept, kinds] = what;
  auto aggregated = discovery::aggregated_wanted(accept);
  bool core = path == "/api";
  if ((core || path == "/apis") && !aggregated.empty()) {
    auto out = served(what, std::string{path} + "#" + std::string{aggregated},
                      discovery::aggregated_type(aggregated),
                      [&] { return discovery::aggregated(*what.kinds, aggregated, core); });
    out.fields.emplace_back("Cache-Control", "public");
    return out;
  }
  if (core)
    return served(what, "/api", json_type, [&] { return discovery::api_versions(""); });
  if (path == "/apis")
    return served(what, "/apis", json_type, [&] { return discovery::api_groups(*what.kinds); });
  if (path == "/api/v1")
    return served(what, "/api/v1", json_type,
                  [&] { return discovery::api_resources(*what.kinds, "", "v1"); });
  if (!path.starts_with("/apis/"))
    return not_found();
  auto asked = parse_group(path.substr(6));
  return served(what, std::string{path}, json_type, [&] {
    return asked.version.empty()
             ? discovery::api_group(*what.kinds, asked.group)
             : discovery::api_resources(*what.kinds, asked.group, asked.version);
  });
}

api::response documents::openapi(const question& what, std::string_view query) const {
  const auto& [path, accept, kinds] = what;
  if (path == "/openapi/v2") {
    if (discovery::openapi_v2_protobuf_wanted(accept))
      return served(what, "/openapi/v2#protobuf", discovery::openapi_v2_protobuf_type,
                    [&] { return discovery::openapi_v2_protobuf(*what.kinds, version_); });
    return served(what, "/openapi/v2", json_type,
                  [&] { return discovery::openapi_v2(*what.kinds, version_); });
  }
  if (path != "/openapi/v3")
    return openapi_v3(what, option(query, "hash"));
  return served(what, "/openapi/v3", json_type, [&] {
    return discovery::openapi_v3_index(*what.kinds, [&](auto group, auto version) {
      return v3_document(*what.kinds, group, version)->tag;
    });
  });
}

const documents::document* documents::v3_document(const schema::catalog& kinds,
                                                  std::string_view group,
                                                  std::string_view version) const {
  auto custom = std::ranges::any_of(kinds.resources(), [&](const schema::resource* r) {
    return r->custom && r->group == group && r->version == version;
  });
  auto& kept = custom ? made_ : lasting_;
  auto key = "v3/" + std::string{group} + "/" + std::string{version};
  auto found = kept.find(key);
  if (found == kept.end()) {
    auto made = discovery::openapi_v3(kinds, group, version, version_);
    if (!made)
      return nullptr;
    auto tag = pki::sha256_hex(*made);
    found = kept.emplace(key, document{share(std::move(*made)), std::move(tag)}).first;
  }
  return &found->second;
}

/// With the hash that the index names, a document may be kept for ever; with an older one, the
/// client is sent to the present address.
api::response documents::openapi_v3(const question& what, std::string_view hash) const {
  constexpr std::string_view core = "/openapi/v3/api/";
  constexpr std::string_view groups = "/openapi/v3/apis/";
  group_version asked;
  if (what.path.starts_with(core))
    asked = {"", what.path.substr(core.size())};
  else if (what.path.starts_with(groups))
    asked = parse_group(what.path.substr(groups.size()));
  std::lock_guard guard{lock_};
  follow(what.kinds);
  const auto* of =
    asked.version.empty() ? nullptr : v3_document(*what.kinds, asked.group, asked.version);
  if (!of)
    return not_found();
  if (!hash.empty() && hash != of->tag) {
    api::response out{.code = 301};
    out.fields = {{"Location", discovery::openapi_v3_address(asked.group, asked.version, of->tag)}};
    return out;
  }
  auto out = answer(of->text, of->tag, json_type);
  if (!hash.empty())
    out.fields.emplace_back("Cache-Control", "public, immutable, max-age=31536000"); // a year
  return out;
}

api::response documents::get(const api::request& r, const schema::catalog_ptr& kinds) const {
  auto path = path_of(r.path);
  auto query = std::string_view{r.path}.substr(std::min(path.size() + 1, r.path.size()));
  while (path.size() > 1 && path.ends_with('/'))
    path.remove_suffix(1);
  question what{path, r.accept, kinds};
  if (path == "/")
    return served(what, "/", json_type, [&] { return discovery::paths(*kinds); });
  if (path == "/version")
    return served(what, "/version", json_type,
                  [&] {
                    return discovery::version_document(version_,
                                                       "linux/" + std::string{architecture});
                  });
  if (path.starts_with("/openapi/"))
    return openapi(what, query);
  if (path == "/api" || path == "/apis" || path.starts_with("/api/") || path.starts_with("/apis/"))
    return discovery(what);
  return not_found();
}

} // namespace troupe::api_worker
