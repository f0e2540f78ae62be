#include "actors/api/auth/oidc.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>

namespace troupe::authn {
namespace {

using nlohmann::json;

constexpr auto email = "email";
constexpr double latest = 9e9; // seconds: in the year 2255

failure refused(std::string why) {
  return {.reason = reason::unauthorized, .message = "oidc: " + std::move(why)};
}

std::string text_in(const json& claims, const std::string& name) {
  auto at = claims.find(name);
  return at != claims.end() && at->is_string() ? at->get<std::string>() : std::string{};
}

/// Nothing: it is not there, or no time.
std::optional<instant> time_in(const json& claims, const char* name) {
  auto at = claims.find(name);
  if (at == claims.end() || !at->is_number())
    return std::nullopt;
  auto seconds = at->get<double>();
  if (!(seconds >= 0 && seconds < latest))
    return std::nullopt;
  return instant{std::chrono::seconds{static_cast<std::int64_t>(seconds)}};
}

/// One text, or a list of them.
std::optional<std::vector<std::string>> texts_in(const json& claims, const std::string& name) {
  auto at = claims.find(name);
  if (at == claims.end())
    return std::vector<std::string>{};
  if (at->is_string())
    return std::vector<std::string>{at->get<std::string>()};
  if (!at->is_array())
    return std::nullopt;
  std::vector<std::string> out;
  for (const auto& e : *at) {
    if (!e.is_string())
      return std::nullopt;
    out.push_back(e.get<std::string>());
  }
  return out;
}

result<instant> check_claims(const oidc_issuer& by, const json& claims, instant now) {
  if (text_in(claims, "iss") != by.issuer)
    return refused("the token is of another issuer");
  auto audiences = texts_in(claims, "aud").value_or(std::vector<std::string>{});
  if (std::find(audiences.begin(), audiences.end(), by.client) == audiences.end())
    return refused("the token is for another audience");
  auto ends = time_in(claims, "exp");
  if (!ends || *ends <= now)
    return refused("token is expired");
  if (auto begins = time_in(claims, "nbf"); begins && *begins > now + 5min)
    return refused("current time is before the nbf (not before) time"); // as much as clocks differ
  for (const auto& [name, value] : by.required)
    if (text_in(claims, name) != value)
      return refused("required claim " + name + " value does not match");
  return *ends;
}

result<std::string> user_name(const oidc_issuer& by, const json& claims) {
  auto name = text_in(claims, by.user_claim);
  if (name.empty())
    return refused("parse username claim \"" + by.user_claim + "\": claim not present");
  if (by.user_claim == email)
    if (auto verified = claims.find("email_verified");
        verified != claims.end() && *verified != true)
      return refused("email not verified");
  if (by.user_prefix == "-")
    return name;
  if (by.user_prefix.empty())
    return by.user_claim == email ? name : by.issuer + "#" + name;
  return by.user_prefix + name;
}

} // namespace

bool is_of(const oidc_issuer& by, std::string_view token) {
  auto head = pki::peek_jwt(token);
  return head && head->issuer == by.issuer;
}

result<oidc_user> check(const oidc_issuer& by, std::string_view token, const oidc_keys& keys,
                        instant now) {
  auto head = pki::peek_jwt(token);
  if (!head
      || std::find(by.algorithms.begin(), by.algorithms.end(), head->algorithm)
           == by.algorithms.end())
    return refused("malformed jwt, or signed by an algorithm that is not allowed");
  // An issuer may give a new key the name of the old one, or no name.
  auto text = pki::verify_jwt(token, keys, by.algorithms);
  if (!text)
    return failure{.reason = reason::unavailable, .message = "oidc: the token's key is not known"};
  auto claims = json::parse(*text, nullptr, false);
  if (!claims.is_object())
    return refused("malformed jwt");
  OR_RETURN(auto until, check_claims(by, claims, now));
  oidc_user out{.who = {}, .until = until};
  OR_RETURN(out.who.name, user_name(by, claims));
  if (!by.groups_claim.empty()) {
    auto groups = texts_in(claims, by.groups_claim);
    if (!groups)
      return refused("parse groups claim \"" + by.groups_claim + "\": neither text nor list");
    for (const auto& g : *groups)
      out.who.groups.push_back(by.groups_prefix + g);
  }
  out.who.groups.emplace_back("system:authenticated");
  return out;
}

} // namespace troupe::authn
