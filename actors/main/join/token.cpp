#include "actors/main/join/token.hpp"

#include "actors/api/auth/bootstrap.hpp"
#include "config/api/object.hpp"
#include "config/codec/base64.hpp"
#include "config/pki/key.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::join {
namespace {

using nlohmann::json;

constexpr std::size_t id_size = 6;
constexpr std::size_t secret_size = 16;
constexpr auto reserved_key = "troupe-machine-name"; // of the Secret's data
constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz0123456789";
constexpr std::string_view masters_group = "system:bootstrappers:troupe:masters";
constexpr std::string_view nodes_group = "system:bootstrappers:troupe:nodes";

/// Letters that are all equally likely: bytes beyond the last whole multiple are thrown away.
std::string random_word(std::size_t size) {
  constexpr auto whole = 256 / letters.size() * letters.size();
  std::string out;
  while (out.size() < size)
    for (unsigned char c : pki::random_bytes(size))
      if (c < whole && out.size() < size)
        out += letters[c % letters.size()];
  return out;
}

} // namespace

std::string_view text_of(role r) { return r == role::master ? "master" : "node"; }

result<token> parse_token(std::string_view text) {
  auto read = authn::read_bootstrap_token(text);
  if (!read)
    return failure{.reason = reason::invalid,
                   .message = "read the token: it must be like abcdef.0123456789abcdef"};
  return token{read->id, read->secret};
}

token make_token() { return {random_word(id_size), random_word(secret_size)}; }

bool is_ca_hash(std::string_view text) {
  constexpr std::string_view prefix = "sha256:";
  return text.size() == prefix.size() + 64 && text.starts_with(prefix)
         && text.find_first_not_of("0123456789abcdef", prefix.size()) == std::string_view::npos;
}

json secret_of(const token& t, role permits, std::optional<instant> expires) {
  auto group = permits == role::master ? masters_group : nodes_group;
  json data = {{"token-id", codec::to_base64(t.id)},
               {"token-secret", codec::to_base64(t.secret)},
               {"usage-bootstrap-authentication", codec::to_base64("true")},
               {"auth-extra-groups", codec::to_base64(group)},
               {"description",
                codec::to_base64("lets a " + std::string{text_of(permits)} + " join the cluster")}};
  if (expires)
    data["expiration"] = codec::to_base64(api::format_time(*expires));
  return {{"apiVersion", "v1"},
          {"kind", "Secret"},
          {"metadata", {{"name", t.secret_name()}, {"namespace", "kube-system"}}},
          {"type", authn::bootstrap_secret_type},
          {"data", data}};
}

result<void> check(const token& shown, const json& secret, role wanted, instant now) {
  OR_RETURN(auto groups, authn::check({shown.id, shown.secret}, secret, now));
  if (wanted == role::master
      && std::find(groups.begin(), groups.end(), masters_group) == groups.end())
    return failure{.reason = reason::forbidden,
                   .message =
                     "the token is for nodes: make one with `troupe token create --master`"};
  return {};
}

void reserve_for(json& secret, const std::string& name) {
  secret["data"][reserved_key] = codec::to_base64(name);
}

result<void> check_reservation(const json& secret, const std::string& name) {
  auto data = secret.value("data", json::object());
  if (!data.contains(reserved_key) || data[reserved_key] == codec::to_base64(name))
    return {};
  return failure{.reason = reason::forbidden,
                 .message = "the token is for another machine than " + name
                            + ": make one with `troupe token create --master --name " + name + "`"};
}

} // namespace troupe::join
