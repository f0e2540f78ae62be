// Cases of OpenID Connect tokens and of bootstrap tokens, each named after the documented rule.
#include "actors/api/auth/bootstrap.hpp"
#include "actors/api/auth/oidc.hpp"
#include "config/api/object.hpp"
#include "config/codec/base64.hpp"
#include "tests/unit/actors/api/auth/world.hpp"

#include <doctest/doctest.h>

namespace troupe::authn {
namespace {

/// "NAME GROUP GROUP"
std::string name_and_groups(const api::user& who) {
  auto out = who.name;
  for (const auto& g : who.groups)
    out += " " + g;
  return out;
}

using authz::tests::json;
using authz::tests::world;

const instant now = instant{} + std::chrono::seconds{1'800'000'000};

/// A key of 2048 bits and a token that it signed, both made with openssl.
constexpr auto rsa_set =
  R"({"keys":[{"kty":"RSA","kid":"r1","use":"sig","e":"AQAB","n":")"
  "4el8LuVWwXdK4XT9y-nbeSQQ9LfVPGuvi_ByAUba-Yj0y_q7PfHQJcFbNokHrdX-pIsAKe5hw11_wximU-cAu8BecR2I"
  "nAeLXb-y24k25n_qkmuUre0uDkOIRpj2OX2ne-zqbr20ExH0oyLXdo8cihQ5GryWgcyEgGoHnh55TE8NRhaKzSjHJhcm"
  "VmLzL60ehelKV8F6qi7d-FwRIr2_4bsnWsANOgaTNvnH9btUFqfS1fIyvo9zznDBpxvGvakens0B2nYOQDiM46-3m15P"
  "kKC66gGw58QpgjmORim4VYbK9QDceu2wMKop4E4H6ISYeheeEswwkqzIxXYOG3Oi5w"
  R"("}]})";
constexpr auto rsa_token =
  "eyJhbGciOiJSUzI1NiIsImtpZCI6InIxIn0.eyJpc3MiOiJodHRwczovL2xvZ2luLmV4YW1wbGUiLCJhdWQiOiJ0cm91"
  "cGUiLCJzdWIiOiJqYW5lIiwiZXhwIjoxODAwMDAwNjAwfQ.Fzuek9qIEsr6MrQVO3wQaHlTkWHAoc7ffDPEPWn4EoIoN"
  "zZmOXnNHQcpCV7tsWPRJBZnCSMz9iSQi5VVu4mOIMlXzAGtVSc6-QopJLY5g9ZBaqNjuYJLmVRr8_LaC1AH944iplPa4"
  "dS_RatrIhV_7B3pZktA5naH4OB-p9kRNjHnRG-ITtXKr922tX9ertuiOmYGvtUKYtLM3YngEyVbCDAQ0f1rLlfUIaWAF"
  "9cXfgEdt-pd7PLt72oqQfusyHHHIrkYIsWAF5Vb7UHgq7gnDjpv3lYecoX3xzb7AlksdBZFnK7IRsqhKMO4r4vpKABxd"
  "4lAzxCTs6-l3FrQjdIq5g";

/// An issuer with one ES256 key.
struct issuer {
  pki::key key = pki::key::generate().value();
  oidc_keys keys = pki::read_key_set(pki::key_set({key})).value();
  oidc_issuer rules{.issuer = "https://login.example",
                    .client = "troupe",
                    .groups_claim = "groups",
                    .algorithms = {"ES256"}};
  json claims{{"iss", "https://login.example"},
              {"aud", "troupe"},
              {"sub", "jane"},
              {"groups", {"devs", "ops"}},
              {"exp", 1'800'000'600}};

  result<oidc_user> check_token() const {
    auto token = pki::sign_jwt(key, claims.dump()).value();
    return check(rules, token, keys, now);
  }
  /// "NAME GROUPS" or the failure's message.
  std::string said() const {
    auto user = check_token();
    if (!user)
      return user.error().message;
    return name_and_groups(user->who);
  }
};

TEST_CASE("oidc: user and groups from the claims; the issuer is the name's prefix") {
  issuer i;
  CHECK(i.said() == "https://login.example#jane devs ops system:authenticated");
  CHECK(i.check_token()->until == now + 600s);
  i.rules.user_prefix = "corp:";
  i.rules.groups_prefix = "corp:";
  CHECK(i.said() == "corp:jane corp:devs corp:ops system:authenticated");
  i.rules.user_prefix = "-";
  CHECK(i.said() == "jane corp:devs corp:ops system:authenticated");
  i.claims["groups"] = "one";
  CHECK(i.said() == "jane corp:one system:authenticated");
  i.claims.erase("groups");
  CHECK(i.said() == "jane system:authenticated");
  i.claims["groups"] = 7;
  CHECK(i.said() == "oidc: parse groups claim \"groups\": neither text nor list");
}

TEST_CASE("oidc: an email is no prefix's, and must be verified if the token says whether") {
  issuer i;
  i.rules.user_claim = "email";
  i.rules.groups_claim = "";
  CHECK(i.said() == "oidc: parse username claim \"email\": claim not present");
  i.claims["email"] = "jane@example.com";
  CHECK(i.said() == "jane@example.com system:authenticated");
  i.claims["email_verified"] = true;
  CHECK(i.said() == "jane@example.com system:authenticated");
  i.claims["email_verified"] = false;
  CHECK(i.said() == "oidc: email not verified");
}

TEST_CASE("oidc: issuer, audience, dates and required claims must be right") {
  issuer i;
  i.claims["aud"] = {"other", "troupe"};
  CHECK(i.said().starts_with("https://login.example#jane"));
  i.claims["aud"] = {"other"};
  CHECK(i.said() == "oidc: the token is for another audience");
  i.claims["aud"] = "troupe";
  i.claims["iss"] = "https://evil.example";
  CHECK(i.said() == "oidc: the token is of another issuer");
  i.claims["iss"] = "https://login.example";
  i.claims["exp"] = 1'800'000'000;
  CHECK(i.said() == "oidc: token is expired");
  i.claims.erase("exp");
  CHECK(i.said() == "oidc: token is expired");
  i.claims["exp"] = 1'800'000'600;
  i.claims["nbf"] = 1'800'000'301;
  CHECK(i.said() == "oidc: current time is before the nbf (not before) time");
  i.claims["nbf"] = 1'800'000'300;
  i.rules.required = {{"tenant", "a"}};
  CHECK(i.said() == "oidc: required claim tenant value does not match");
  i.claims["tenant"] = "a";
  CHECK(i.said().starts_with("https://login.example#jane"));
}

TEST_CASE("oidc: a key that is not known may be newer than ours; a forged signature is nobody's") {
  issuer i;
  auto token = pki::sign_jwt(i.key, i.claims.dump()).value();
  CHECK(is_of(i.rules, token));
  CHECK_FALSE(is_of(i.rules, "a.b.c"));
  CHECK(check(i.rules, token, {}, now).error().reason == reason::unavailable);
  auto other = issuer{};
  other.keys.front().id = i.keys.front().id; // under the name of the right one
  CHECK(check(i.rules, token, other.keys, now).error().reason == reason::unavailable);
  i.rules.algorithms = {"RS256"};
  CHECK(check(i.rules, token, i.keys, now).error().reason == reason::unauthorized);
}

TEST_CASE("oidc: key sets with keys of other sorts, and no key sets") {
  auto keys = pki::read_key_set(rsa_set);
  REQUIRE(keys);
  REQUIRE(keys->size() == 1);
  CHECK(keys->front().id == "r1");
  CHECK(keys->front().algorithm == "RS256");
  auto mixed = pki::read_key_set(
    R"({"keys":[{"kty":"oct","k":"AA"},{"kty":"EC","crv":"P-521","x":"AA","y":"AA"},7]})");
  REQUIRE(mixed);
  CHECK(mixed->empty());
  CHECK_FALSE(pki::read_key_set("[]"));
  CHECK_FALSE(pki::read_key_set("hello"));
  issuer i;
  i.rules.algorithms = {"RS256", "ES256"};
  // signed with RS256 by the key of the set
  CHECK(check(i.rules, rsa_token, *keys, now)->who.name == "https://login.example#jane");
  std::string bent = rsa_token;
  bent[bent.size() - 10] = bent[bent.size() - 10] == 'A' ? 'B' : 'A';
  CHECK(check(i.rules, bent, *keys, now).error().reason == reason::unavailable);
}

struct tokens {
  world w;
  json data{{"token-id", "abcdef"},
            {"token-secret", "0123456789abcdef"},
            {"usage-bootstrap-authentication", "true"}};
  std::string type = "bootstrap.kubernetes.io/token";

  std::string said(const char* token = "abcdef.0123456789abcdef") {
    json encoded = json::object();
    for (const auto& [key, value] : data.items())
      encoded[key] = codec::to_base64(value.get<std::string>());
    w.put("core/secrets/kube-system/bootstrap-token-abcdef",
          {{"metadata", {{"name", "bootstrap-token-abcdef"}}}, {"type", type}, {"data", encoded}});
    auto read = read_bootstrap_token(token);
    if (!read)
      return "none";
    auto user = check(*read, now, *w.store.view());
    if (!user)
      return user.error().message;
    return name_and_groups(user->who);
  }
};

TEST_CASE("bootstrap token: system:bootstrap:ID in system:bootstrappers, and in its extra groups") {
  tokens t;
  CHECK(t.said() == "system:bootstrap:abcdef system:bootstrappers system:authenticated");
  t.data["auth-extra-groups"] = "system:bootstrappers:a,system:bootstrappers:b:c";
  CHECK(t.said()
        == "system:bootstrap:abcdef system:bootstrappers system:bootstrappers:a "
           "system:bootstrappers:b:c system:authenticated");
  t.data["auth-extra-groups"] = "system:masters";
  CHECK(t.said() == "the token's groups are malformed");
}

TEST_CASE("bootstrap token: the secret, its type, its usage and its expiration must be right") {
  tokens t;
  CHECK(t.said("abcdef.0123456789abcdee") == "the token is not known here");
  CHECK(t.said("bbbbbb.0123456789abcdef") == "the token is not known here");
  CHECK(t.said("ABCDEF.0123456789abcdef") == "none");
  CHECK(t.said("a.b.c") == "none");
  t.data["expiration"] = api::format_time(now + 1s);
  CHECK(t.said().starts_with("system:bootstrap:"));
  t.data["expiration"] = api::format_time(now);
  CHECK(t.said().starts_with("the token has expired"));
  t.data["expiration"] = "tomorrow";
  CHECK(t.said().starts_with("the token has expired"));
  t.data.erase("expiration");
  t.data["usage-bootstrap-authentication"] = "false";
  CHECK(t.said() == "the token is not known here");
  t.data["usage-bootstrap-authentication"] = "true";
  t.type = "Opaque";
  CHECK(t.said() == "the token is not known here");
}

} // namespace
} // namespace troupe::authn
