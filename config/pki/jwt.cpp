#include "config/pki/jwt.hpp"

#include "config/codec/base64.hpp"
#include "config/pki/algorithm.hpp"
#include "config/pki/certificate.hpp"
#include "config/pki/openssl.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <openssl/core_names.h>

namespace troupe::pki {
namespace {

using nlohmann::json;

constexpr std::size_t longest_token = 64U << 10; // bytes; a header field is no longer

failure refused() {
  return {.reason = reason::unauthorized, .message = "the token is malformed or nobody's"};
}

/// Empty for a key that neither signs nor verifies.
std::string_view algorithm(const key& k) {
  const auto* by = algorithm_of(k);
  return by == nullptr ? std::string_view{} : by->name;
}

std::string number_of(const key& k, const char* parameter) {
  BIGNUM* n = nullptr;
  if (EVP_PKEY_get_bn_param(k.native(), parameter, &n) != 1)
    return {};
  std::string out(static_cast<std::size_t>(BN_num_bytes(n)), '\0');
  BN_bn2bin(n, reinterpret_cast<unsigned char*>(out.data()));
  BN_free(n);
  return base64url(out);
}

json as_jwk(const key& k) {
  json out{{"use", "sig"}, {"kid", k.id()}, {"alg", algorithm(k)}};
  if (algorithm(k) == "RS256") {
    out["kty"] = "RSA";
    out["n"] = number_of(k, OSSL_PKEY_PARAM_RSA_N);
    out["e"] = number_of(k, OSSL_PKEY_PARAM_RSA_E);
  } else if (auto at = k.coordinates()) {
    out["kty"] = "EC";
    out["crv"] = algorithm_of(k)->curve;
    out["x"] = base64url(at->first);
    out["y"] = base64url(at->second);
  }
  return out;
}

std::string text_in(const json& tree, const char* name) {
  auto at = tree.find(name);
  return at != tree.end() && at->is_string() ? at->get<std::string>() : std::string{};
}

/// A token taken apart; its signature is not checked yet.
struct token_parts {
  json header;
  std::string claims;
  std::string_view signed_part;
  std::string signature;
};

result<token_parts> parts_of(std::string_view token) {
  auto first = token.find('.');
  auto last = token.rfind('.');
  if (token.size() > longest_token || first == token.npos || first == last
      || token.find('.', first + 1) != last)
    return refused();
  auto head = from_base64url(token.substr(0, first));
  auto claims = from_base64url(token.substr(first + 1, last - first - 1));
  auto signature = from_base64url(token.substr(last + 1));
  if (!head || !claims || !signature)
    return refused();
  auto header = json::parse(*head, nullptr, false);
  if (!header.is_object() || header.contains("crit"))
    return refused();
  return token_parts{std::move(header), std::move(*claims), token.substr(0, last),
                     std::move(*signature)};
}

/// Nothing: it signs nothing, or by an algorithm that is not known here.
std::optional<named_key> read_jwk(const json& from) {
  if (auto use = text_in(from, "use"); !use.empty() && use != "sig")
    return std::nullopt;
  auto bytes = [&](const char* name) {
    return from_base64url(text_in(from, name)).value_or(std::string{});
  };
  auto rsa = text_in(from, "kty") == "RSA";
  if (!rsa && (text_in(from, "kty") != "EC" || text_in(from, "crv") != "P-256"))
    return std::nullopt;
  auto made =
    rsa ? key::from_rsa(bytes("n"), bytes("e")) : key::from_coordinates(bytes("x"), bytes("y"));
  std::string by = rsa ? "RS256" : "ES256";
  if (auto said = text_in(from, "alg"); !made || (!said.empty() && said != by))
    return std::nullopt;
  return named_key{text_in(from, "kid"), by, std::move(*made)};
}

} // namespace

result<std::string> from_base64url(std::string_view text) {
  std::string padded{text};
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  auto bytes = codec::from_base64(padded.append((4 - text.size() % 4) % 4, '='));
  if (!bytes || base64url(*bytes) != text) // padding, the other alphabet, or bits that say nothing
    return failure{.reason = reason::bad_request, .message = "not base64url"};
  return std::move(*bytes);
}

result<std::string> sign_jwt(const key& by, std::string_view claims) {
  json header{{"alg", algorithm(by)}, {"kid", by.id()}};
  auto signed_part = base64url(header.dump()) + "." + base64url(claims);
  OR_RETURN(auto signature, by.sign(signed_part));
  return signed_part + "." + base64url(signature);
}

result<std::string> verify_jwt(std::string_view token, const std::vector<key>& keys) {
  OR_RETURN(auto parts, parts_of(token));
  auto named = text_in(parts.header, "kid");
  auto alg = text_in(parts.header, "alg");
  for (const auto& k : keys)
    if (alg == algorithm(k) && (named.empty() || named == k.id())
        && k.verify(parts.signed_part, parts.signature))
      return std::move(parts.claims);
  return refused();
}

result<std::string> verify_jwt(std::string_view token, const std::vector<named_key>& keys,
                               const std::vector<std::string>& algorithms) {
  OR_RETURN(auto parts, parts_of(token));
  auto named = text_in(parts.header, "kid");
  auto alg = text_in(parts.header, "alg");
  if (std::find(algorithms.begin(), algorithms.end(), alg) == algorithms.end())
    return refused();
  for (const auto& k : keys)
    if (alg == k.algorithm && (named.empty() || named == k.id)
        && k.value.verify(parts.signed_part, parts.signature))
      return std::move(parts.claims);
  return refused();
}

std::optional<token_head> peek_jwt(std::string_view token) {
  auto parts = parts_of(token);
  if (!parts)
    return std::nullopt;
  auto claims = json::parse(parts->claims, nullptr, false);
  if (!claims.is_object())
    return std::nullopt;
  return token_head{text_in(claims, "iss"), text_in(parts->header, "alg"),
                    text_in(parts->header, "kid")};
}

result<std::vector<named_key>> read_key_set(std::string_view text) {
  auto set = json::parse(text, nullptr, false);
  if (!set.is_object() || !set.contains("keys") || !set["keys"].is_array())
    return failure{.reason = reason::bad_request, .message = "read a key set: it is none"};
  std::vector<named_key> out;
  for (const auto& one : set["keys"])
    if (auto k = one.is_object() ? read_jwk(one) : std::nullopt)
      out.push_back(std::move(*k));
  return out;
}

std::string key_set(const std::vector<key>& keys) {
  auto all = json::array();
  for (const auto& k : keys)
    all.push_back(as_jwk(k));
  return json{{"keys", std::move(all)}}.dump();
}

std::vector<key> read_public_keys(std::string_view pem) {
  std::vector<key> out;
  constexpr std::string_view begins = "-----BEGIN ";
  for (auto at = pem.find(begins); at != std::string_view::npos;) {
    auto next = pem.find(begins, at + 1);
    auto block = pem.substr(at, next - at);
    auto cert = certificate::from_pem(block);
    auto found = cert ? result<key>{cert->public_key()} : key::from_pem(block);
    if (found && algorithm_of(*found) != nullptr)
      out.push_back(std::move(*found));
    at = next;
  }
  return out;
}

} // namespace troupe::pki
