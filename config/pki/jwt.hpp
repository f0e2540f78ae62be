// JSON Web Tokens in compact form (RFC 7515): signed and checked by the algorithm of the key
// (algorithm.hpp). What the claims say is the caller's business.
#pragma once

#include "config/pki/key.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::pki {

/// HEADER.CLAIMS.SIGNATURE; `claims` is JSON. Fails as key::sign() does.
result<std::string> sign_jwt(const key& by, std::string_view claims);

/// The claims, as JSON text, of a token that one of `keys` signed: the one that the header's `kid`
/// names, or any when it names none. Fails with unauthorized; never with the reason's details.
result<std::string> verify_jwt(std::string_view token, const std::vector<key>& keys);

/// A key of somebody's set, under the name that they give it.
struct named_key {
  std::string id;        // kid; may be empty
  std::string algorithm; // RS256 or ES256
  key value;
};
/// The keys of a JWK Set (RFC 7517) that sign with RS256 or ES256; others are left out. Fails with
/// bad_request when it is no set.
result<std::vector<named_key>> read_key_set(std::string_view json);

/// What a token says of itself before it is believed: its issuer and its key. Empty: it says none.
struct token_head {
  std::string issuer;
  std::string algorithm;
  std::string key_id;
};
/// Nothing: it is no token.
std::optional<token_head> peek_jwt(std::string_view token);

/// As verify_jwt, by keys of that name (or any, when the token names none) and of one of
/// `algorithms`.
result<std::string> verify_jwt(std::string_view token, const std::vector<named_key>& keys,
                               const std::vector<std::string>& algorithms);

/// A JWK Set (RFC 7517) of the public halves.
std::string key_set(const std::vector<key>& keys);

/// The keys and certificates' keys of a text with many (PEM) that can verify tokens, in order.
std::vector<key> read_public_keys(std::string_view pem);

/// The inverse of base64url(): nothing but the alphabet, no padding.
result<std::string> from_base64url(std::string_view text);

} // namespace troupe::pki
