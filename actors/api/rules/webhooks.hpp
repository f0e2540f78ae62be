// What is demanded of objects that name servers for the API to call.
#pragma once

#include "actors/api/rules/checks.hpp"
#include "config/base/result.hpp"

namespace troupe::rules {

struct https_url {
  std::string host; // a name, or an address without brackets
  std::uint16_t port = 443;
  std::string path; // empty, or with its leading slash
};
/// https://HOST[:PORT][/PATH], and nothing more. Fails with invalid.
result<https_url> parse_https_url(std::string_view text);

/// A clientConfig: a URL or a Service.
void check_client_config(const json& config, const field_path& at, field_errors& out);
/// admissionReviewVersions or conversionReviewVersions.
void check_review_versions(const json& list, const field_path& at, field_errors& out);
/// A RuleWithOperations, or a named one.
void check_admission_rule(const json& rule, const field_path& at, field_errors& out);

/// A mutating or a validating one.
void check_webhook_configuration(const json& tree, const json* old, field_errors& out);
void check_initializer_configuration(const json& tree, const json* old, field_errors& out);
void check_api_service(const json& tree, const json* old, field_errors& out);
void check_storage_migration(const json& tree, const json* old, field_errors& out);

} // namespace troupe::rules
