// How a key signs tokens (RFC 7518, 3.1): the kinds of service-account keys that Kubernetes takes.
#pragma once

#include "config/pki/key.hpp"

#include <cstddef>
#include <string_view>

namespace troupe::pki {

struct token_algorithm {
  std::string_view name;       // RS256, ES256, ES384 or ES512
  std::string_view curve;      // P-256, P-384 or P-521; empty: RSA
  const char* digest;          // OpenSSL's name
  std::size_t coordinate_size; // bytes of X, Y, r and s; 0 for RSA
};

/// Null for a key of another kind, such as Ed25519.
const token_algorithm* algorithm_of(const key& k);

} // namespace troupe::pki
