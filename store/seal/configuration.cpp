#include "store/seal/configuration.hpp"

#include "config/codec/base64.hpp"
#include "config/codec/strict.hpp"
#include "store/seal/resources.hpp"

#include <nlohmann/json.hpp>

namespace troupe::seal {
namespace {

using nlohmann::json;

constexpr auto kind = "EncryptionConfiguration";
constexpr auto version = "apiserver.config.k8s.io/v1";
constexpr std::string_view encryption_form = R"(
apiVersion: text
kind: text
metadata: any
resources:
- resources: [text]
  providers:
  - aesgcm: {keys: [{name: text, secret: text}]}
    identity: {}
    aescbc: any # these three are refused by name
    secretbox: any
    kms: any
)";

failure invalid(const std::string& why) {
  return {.reason = reason::invalid, .message = "read encryptionProviderConfig: " + why};
}

const json& list_at(const json& tree, const char* key) {
  static const json none = json::array();
  auto found = tree.is_object() ? tree.find(key) : tree.end();
  return found != tree.end() && found->is_array() ? *found : none;
}

std::string text_at(const json& tree, const char* key) {
  auto found = tree.is_object() ? tree.find(key) : tree.end();
  return found != tree.end() && found->is_string() ? found->get<std::string>() : std::string{};
}

result<secret> read_secret(const json& tree) {
  secret out{.name = text_at(tree, "name"), .bytes = {}};
  auto text = text_at(tree, "secret");
  auto bytes = codec::from_base64(text);
  if (out.name.empty() || text.empty() || !bytes)
    return invalid("each key needs a name, and a secret in base64");
  out.bytes = std::move(*bytes);
  return out;
}

/// Adds what one provider says to a rule; the first one decides how it is written.
result<void> add_provider(rule& to, const json& provider, bool first) {
  if (!provider.is_object() || provider.size() != 1)
    return invalid("each provider must be one of aesgcm and identity");
  auto name = provider.items().begin().key();
  if (name == "identity") {
    to.writes_plain |= first;
    return {};
  }
  if (name != "aesgcm")
    return invalid("the provider " + name + " is not known; there are aesgcm and identity");
  const auto& keys = list_at(provider.at(name), "keys");
  if (keys.empty())
    return invalid("aesgcm needs keys");
  for (const auto& each : keys) {
    OR_RETURN(auto one, read_secret(each));
    to.secrets.push_back(std::move(one));
  }
  return {};
}

/// Fails when a wildcard of an earlier rule leaves in the clear what `prefix` is to encrypt.
result<void> check_reached(const std::vector<rule>& earlier, const std::string& prefix,
                           const std::string& resource) {
  for (const auto& one : earlier)
    for (const auto& wider : one.prefixes) {
      if (!prefix.starts_with(wider))
        continue;
      if (!one.writes_plain || prefix == wider)
        return {};
      return invalid("'" + resource
                     + "' would not be encrypted: the first rule that matches counts, and a "
                       "wildcard before it has identity first; move the wildcard's rule down");
    }
  return {};
}

result<rule> read_rule(const json& tree, const std::vector<rule>& earlier) {
  rule out;
  const auto& resources = list_at(tree, "resources");
  const auto& providers = list_at(tree, "providers");
  if (resources.empty() || providers.empty())
    return invalid("each of its rules needs resources and providers");
  for (std::size_t i = 0; i < providers.size(); ++i)
    CHECK_RETURN(add_provider(out, providers[i], i == 0));
  for (const auto& each : resources) {
    auto resource = each.get<std::string>();
    auto prefix = prefix_of_resource(resource);
    if (!prefix)
      return invalid(prefix.error().message);
    if (!out.writes_plain)
      CHECK_RETURN(check_reached(earlier, *prefix, resource));
    out.prefixes.push_back(std::move(*prefix));
  }
  return out;
}

} // namespace

result<keyring_ptr> read_configuration(std::string_view yaml) {
  OR_RETURN(auto tree, codec::read_strictly(yaml, encryption_form));
  if (text_at(tree, "kind") != kind || text_at(tree, "apiVersion") != version)
    return invalid(std::string{"it must be an "} + kind + " of " + version);
  std::vector<rule> rules;
  for (const auto& each : list_at(tree, "resources")) {
    OR_RETURN(auto one, read_rule(each, rules));
    rules.push_back(std::move(one));
  }
  if (rules.empty())
    return invalid("it has no resources");
  return keyring::make(std::move(rules));
}

} // namespace troupe::seal
