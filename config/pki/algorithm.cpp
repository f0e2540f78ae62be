#include "config/pki/algorithm.hpp"

#include <array>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/objects.h>

namespace troupe::pki {
namespace {

constexpr std::array<token_algorithm, 4> token_algorithms{{{"RS256", "", "SHA256", 0},
                                                           {"ES256", "P-256", "SHA256", 32},
                                                           {"ES384", "P-384", "SHA384", 48},
                                                           {"ES512", "P-521", "SHA512", 66}}};

} // namespace

const token_algorithm* algorithm_of(const key& k) {
  auto kind = EVP_PKEY_get_base_id(k.native());
  if (kind == EVP_PKEY_RSA)
    return &token_algorithms.front();
  std::array<char, 64> group{};
  if (kind != EVP_PKEY_EC
      || EVP_PKEY_get_group_name(k.native(), group.data(), group.size(), nullptr) != 1)
    return nullptr;
  const char* curve = EC_curve_nid2nist(OBJ_sn2nid(group.data()));
  for (const auto& one : token_algorithms)
    if (curve != nullptr && one.curve == curve)
      return &one;
  return nullptr;
}

} // namespace troupe::pki
