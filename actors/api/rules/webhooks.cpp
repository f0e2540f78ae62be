#include "actors/api/rules/webhooks.hpp"

#include "actors/api/rules/admission_policies.hpp"
#include "actors/api/rules/names.hpp"
#include "config/schema/conversion.hpp"

#include <algorithm>
#include <charconv>
#include <set>

namespace troupe::rules {
namespace {

/// Whether it can stand in the first line of an HTTP request.
bool is_plain_target(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

void check_choice(const json& tree, const char* key, const std::vector<std::string_view>& all,
                  const field_path& at, field_errors& out) {
  check_one_of(tree, key, all, at, out);
}

void check_one_to(const json& tree, const char* key, std::int64_t most, const field_path& at,
                  field_errors& out) {
  if (auto n = number_of(tree, key).value_or(0); n < 1 || n > most)
    out.invalid(at / key, n, "must be between 1 and " + std::to_string(most));
}

void check_called_service(const json& service, const field_path& at, field_errors& out) {
  for (const char* key : {"name", "namespace"})
    if (text_of(service, key).empty())
      out.required(at / key);
  check_port(service, "port", at, out);
  auto path = text_of(service, "path");
  if (!path.empty() && !path.starts_with('/'))
    out.invalid(at / "path", path, "must start with a '/'");
  else if (!is_plain_target(path) || path.find_first_of("?#") != std::string::npos)
    out.invalid(at / "path", path, "must be a path without blanks, query or fragment");
}

void check_patterns(const json& rule, const char* key, const field_path& at, field_errors& out) {
  const auto& list = member(rule, key);
  const std::string all = std::string_view{key} == "resources" ? "*/*" : "*";
  if (list.empty())
    out.required(at / key);
  else if (list.size() > 1 && std::find(list.begin(), list.end(), json(all)) != list.end())
    out.invalid(at / key, list, "if '" + all + "' is present, must not specify other " + key);
}

/// Each entry by `check`; their names are domains, and differ.
void check_named_hooks(const json& tree, const char* key,
                       void (*check)(const json&, const field_path&, field_errors&),
                       field_errors& out) {
  std::set<std::string> seen;
  std::size_t index = 0;
  for (const auto& one : member(tree, key)) {
    auto at = field_path{key}[index++];
    auto name = text_of(one, "name");
    check_name(one, "name", dns_subdomain, at, out);
    if (!name.empty() && std::ranges::count(name, '.') < 2)
      out.invalid(at / "name", name,
                  "should be a domain with at least three segments separated by dots");
    if (!seen.insert(name).second)
      out.duplicate(at / "name", name);
    check(one, at, out);
  }
}

void check_webhook(const json& hook, const field_path& at, field_errors& out) {
  std::size_t index = 0;
  for (const auto& rule : member(hook, "rules"))
    check_admission_rule(rule, (at / "rules")[index++], out);
  check_choice(hook, "failurePolicy", {"Fail", "Ignore"}, at, out);
  check_choice(hook, "matchPolicy", {"Equivalent", "Exact"}, at, out);
  check_choice(hook, "reinvocationPolicy", {"IfNeeded", "Never"}, at, out);
  check_choice(hook, "sideEffects", {"None", "NoneOnDryRun"}, at, out);
  check_one_to(hook, "timeoutSeconds", 30, at, out);
  for (const char* key : {"namespaceSelector", "objectSelector"})
    check_label_selector(member(hook, key), at / key, out);
  check_client_config(member(hook, "clientConfig"), at / "clientConfig", out);
  check_review_versions(member(hook, "admissionReviewVersions"), at / "admissionReviewVersions",
                        out);
}

void check_initializer(const json& one, const field_path& at, field_errors& out) {
  const auto& all = member(one, "rules");
  for (std::size_t i = 0; i < all.size(); ++i)
    for (const char* key : {"apiGroups", "apiVersions", "resources"})
      check_patterns(all[i], key, (at / "rules")[i], out);
}

} // namespace

result<https_url> parse_https_url(std::string_view text) {
  constexpr std::string_view scheme = "https://";
  constexpr auto none = std::string_view::npos;
  auto wrong = [](const std::string& why) {
    return failure{.reason = reason::invalid,
                   .message = why + "; desired format: https://host[/path]"};
  };
  if (!text.starts_with(scheme))
    return wrong("'https' is the only allowed URL scheme");
  if (!is_plain_target(text) || text.find_first_of("?#") != none)
    return wrong("blanks, query parameters and fragments are not permitted in the URL");
  text.remove_prefix(scheme.size());
  auto host = text.substr(0, text.find('/'));
  https_url out{.host = {}, .path = std::string{text.substr(host.size())}};
  if (host.find('@') != none)
    return wrong("user information is not permitted in the URL");
  if (auto colon = host.rfind(':'); colon != none && !host.ends_with(']')) {
    const auto* end = host.data() + host.size();
    auto read = std::from_chars(host.data() + colon + 1, end, out.port);
    if (read.ec != std::errc{} || read.ptr != end || out.port == 0)
      return wrong("the port must be between 1 and 65535");
    host = host.substr(0, colon);
  }
  if (host.starts_with('[') && host.ends_with(']'))
    host = host.substr(1, host.size() - 2);
  if (host.empty())
    return wrong("host must be specified");
  out.host = host;
  return out;
}

void check_client_config(const json& config, const field_path& at, field_errors& out) {
  if (config.contains("url") == config.contains("service"))
    out.required(at, "exactly one of url or service is required");
  else if (config.contains("service"))
    check_called_service(config["service"], at / "service", out);
  else if (auto url = parse_https_url(text_of(config, "url")); !url)
    out.invalid(at / "url", config["url"], url.error().message);
}

void check_review_versions(const json& list, const field_path& at, field_errors& out) {
  if (list.empty())
    out.required(at, "must specify one of v1, v1beta1");
  else if (schema::review_version_of(list).empty())
    out.invalid(at, list, "must include at least one of v1, v1beta1");
}

void check_admission_rule(const json& rule, const field_path& at, field_errors& out) {
  constexpr std::array<std::string_view, 5> known{"*", "CONNECT", "CREATE", "DELETE", "UPDATE"};
  for (const char* key : {"operations", "apiGroups", "apiVersions", "resources"})
    check_patterns(rule, key, at, out);
  const auto& operations = member(rule, "operations");
  for (std::size_t i = 0; i < operations.size(); ++i)
    if (std::ranges::count(known, operations[i].get<std::string>()) == 0)
      out.not_supported((at / "operations")[i], operations[i], known);
  check_choice(rule, "scope", {"*", "Cluster", "Namespaced"}, at, out);
}

void check_webhook_configuration(const json& tree, const json* old, field_errors& out) {
  check_named_hooks(tree, "webhooks", check_webhook, out);
  check_match_conditions(tree, old, out);
}

void check_initializer_configuration(const json& tree, const json*, field_errors& out) {
  check_named_hooks(tree, "initializers", check_initializer, out);
}

void check_api_service(const json& tree, const json*, field_errors& out) {
  const auto& spec = member(tree, "spec");
  auto wanted = text_of(spec, "version") + "." + text_of(spec, "group");
  if (auto name = text_of(member(tree, "metadata"), "name"); name != wanted)
    out.invalid(field_path{"metadata.name"}, name,
                R"(must be `spec.version+"."+spec.group`: ")" + wanted + "\"");
  if (wanted != "v1.") // the core's
    check_name(spec, "group", dns_subdomain, spec_path, out);
  check_name(spec, "version", dns_1035_label, spec_path, out);
  check_one_to(spec, "groupPriorityMinimum", 20000, spec_path, out);
  check_one_to(spec, "versionPriority", 1000, spec_path, out);
  if (spec.contains("service"))
    check_called_service(spec["service"], spec_path / "service", out);
  if (member(spec, "insecureSkipTLSVerify") == true && !text_of(spec, "caBundle").empty())
    out.invalid(spec_path / "insecureSkipTLSVerify", true,
                "may not be true if caBundle is present");
}

void check_storage_migration(const json& tree, const json* old, field_errors& out) {
  if (old)
    check_same(member(tree, "spec"), member(*old, "spec"), "resource", spec_path, out);
}

} // namespace troupe::rules
