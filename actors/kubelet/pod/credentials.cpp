// imagePullSecrets: whose name and password a registry is told.
#include "actors/kubelet/pod/base64.hpp"
#include "actors/kubelet/pod/environment.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fnmatch.h>
#include <set>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

constexpr std::size_t most_credentials = 100; // that one pull tries

/// The registry and path of an image: "docker.io/library/x" for "x".
std::string full_name(std::string_view image) {
  auto slash = image.find('/');
  auto first = image.substr(0, slash);
  auto has_host = slash != std::string_view::npos
                  && (first.find('.') != std::string_view::npos
                      || first.find(':') != std::string_view::npos || first == "localhost");
  if (has_host)
    return std::string(image);
  return slash == std::string_view::npos ? "docker.io/library/" + std::string(image)
                                         : "docker.io/" + std::string(image);
}

/// A key of a credentials file as host and path: "https://index.docker.io/v1/" is docker.io.
std::string registry_of(std::string key) {
  for (const auto* scheme : {"https://", "http://"})
    if (key.starts_with(scheme))
      key.erase(0, std::string_view(scheme).size());
  for (const auto* version : {"/v1/", "/v2/", "/v1", "/v2", "/"})
    if (key.ends_with(version))
      key.erase(key.size() - std::string_view(version).size());
  return key == "index.docker.io" || key == "registry-1.docker.io" ? "docker.io" : key;
}

/// A star stands for anything within one part of a host's name.
bool host_matches(std::string_view host, std::string_view pattern) {
  auto parts = [](std::string_view text) { return std::count(text.begin(), text.end(), '.'); };
  return parts(host) == parts(pattern)
         && fnmatch(std::string(pattern).c_str(), std::string(host).c_str(), FNM_PATHNAME) == 0;
}

bool covers(std::string_view registry, std::string_view image) {
  auto host = [](std::string_view of) { return of.substr(0, of.find('/')); };
  auto path = [&](std::string_view of) { return of.substr(host(of).size()); };
  auto rest = path(image);
  return host_matches(host(image), host(registry)) && rest.starts_with(path(registry))
         && rest.substr(path(registry).size()).starts_with('/');
}

runtime::credentials credentials_of(const json& entry) {
  auto field = [&](const char* key) {
    auto found = entry.find(key);
    return found != entry.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  runtime::credentials out{field("username"), field("password")};
  auto both = from_base64(field("auth"));
  if (auto colon = both.find(':'); out.user.empty() && colon != std::string::npos)
    out = {both.substr(0, colon), both.substr(colon + 1)};
  return out;
}

/// The entries of one key of a Secret, by registry.
json entries_in(const std::string& key, const std::string& text) {
  auto tree = json::parse(text, nullptr, false);
  if (!tree.is_object() || (key != ".dockerconfigjson" && key != ".dockercfg"))
    return json::object();
  auto& out = key == ".dockercfg" ? tree : tree["auths"]; // no copy: that recurses, however deep
  return out.is_object() ? std::move(out) : json::object();
}

} // namespace

std::vector<runtime::credentials> credentials_for(const pod& p, std::string_view image,
                                                  const references& known) {
  auto name = full_name(image);
  std::vector<std::pair<std::size_t, runtime::credentials>> matching;
  std::set<std::string_view> read;
  for (const auto& secret : p.pull_secrets) {
    auto found = known.find({true, secret});
    if (found == known.end() || !read.insert(secret).second)
      continue;
    for (const auto& [key, text] : found->second) {
      const auto entries = entries_in(key, text);
      for (const auto& [registry_key, entry] : entries.items())
        if (auto registry = registry_of(registry_key); entry.is_object() && covers(registry, name))
          matching.emplace_back(registry.size(), credentials_of(entry));
    }
  }
  std::stable_sort(matching.begin(), matching.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<runtime::credentials> out;
  for (auto& [length, one] : matching)
    if (out.size() < most_credentials && std::find(out.begin(), out.end(), one) == out.end())
      out.push_back(std::move(one));
  return out;
}

} // namespace troupe::kubelet
