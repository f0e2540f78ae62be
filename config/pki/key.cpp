#include "config/pki/key.hpp"

#include "config/codec/base64.hpp"
#include "config/pki/algorithm.hpp"
#include "config/pki/openssl.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/params.h>
#include <openssl/pem.h>
#include <openssl/rand.h>

namespace troupe::pki {
namespace {

constexpr std::size_t p256_size = 32; // bytes of a coordinate

std::string sha256(std::string_view bytes) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  invariant(EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size, EVP_sha256(), nullptr)
              == 1,
            "SHA-256 must be available");
  return {reinterpret_cast<const char*>(digest.data()), size};
}

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string fixed_size(const BIGNUM* number, std::size_t size) {
  std::string out(size, '\0');
  BN_bn2binpad(number, reinterpret_cast<unsigned char*>(out.data()), static_cast<int>(size));
  return out;
}

/// ASN.1 (as OpenSSL signs) to r and s side by side (as JOSE wants them).
result<std::string> to_jose(std::string_view der, std::size_t half) {
  const auto* at = bytes_of(der);
  std::unique_ptr<ECDSA_SIG, freed_by<ECDSA_SIG_free>> parsed{
    d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(der.size()))};
  if (!parsed)
    return openssl_failure("reading a signature");
  return fixed_size(ECDSA_SIG_get0_r(parsed.get()), half)
         + fixed_size(ECDSA_SIG_get0_s(parsed.get()), half);
}

std::string from_jose(std::string_view raw, std::size_t half) {
  if (raw.size() != 2 * half)
    return {};
  std::unique_ptr<ECDSA_SIG, freed_by<ECDSA_SIG_free>> made{ECDSA_SIG_new()};
  auto* r = BN_bin2bn(bytes_of(raw), static_cast<int>(half), nullptr);
  auto* s = BN_bin2bn(bytes_of(raw) + half, static_cast<int>(half), nullptr);
  if (!made || ECDSA_SIG_set0(made.get(), r, s) != 1) {
    BN_free(r);
    BN_free(s);
    return {};
  }
  unsigned char* der = nullptr;
  auto size = i2d_ECDSA_SIG(made.get(), &der);
  if (size <= 0)
    return {};
  std::string out{reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)};
  OPENSSL_free(der);
  return out;
}

/// As OpenSSL takes numbers in parameters, on the machines that we run on.
std::string little_endian(std::string_view number) {
  static_assert(std::endian::native == std::endian::little);
  return {number.rbegin(), number.rend()};
}

result<key> from_parameters(const char* kind, OSSL_PARAM* parameters) {
  pkey_ctx_ptr context{EVP_PKEY_CTX_new_from_name(nullptr, kind, nullptr)};
  EVP_PKEY* made = nullptr;
  if (!context || EVP_PKEY_fromdata_init(context.get()) != 1
      || EVP_PKEY_fromdata(context.get(), &made, EVP_PKEY_PUBLIC_KEY, parameters) != 1)
    return openssl_failure(std::string{"reading a key of the kind "} + kind, reason::bad_request);
  return key::adopt(made, false);
}

/// Refuses to ask at a terminal for the pass phrase of an encrypted key.
int no_pass_phrase(char*, int, int, void*) { return 0; }

} // namespace

key::key(evp_pkey_st* native, bool has_private)
    : native_(native, EVP_PKEY_free), has_private_(has_private) {}

key key::adopt(evp_pkey_st* native, bool has_private) { return key{native, has_private}; }

result<key> key::generate() {
  auto* made = EVP_EC_gen("P-256");
  if (made == nullptr)
    return openssl_failure("making a key");
  return key{made, true};
}

result<key> key::from_pem(std::string_view pem) {
  auto in = reading(pem);
  if (auto* read = PEM_read_bio_PrivateKey(in.get(), nullptr, no_pass_phrase, nullptr))
    return key{read, true};
  ERR_clear_error();
  in = reading(pem);
  if (auto* read = PEM_read_bio_PUBKEY(in.get(), nullptr, no_pass_phrase, nullptr))
    return key{read, false};
  return openssl_failure("reading a key", reason::bad_request);
}

result<key> key::from_coordinates(std::string_view x, std::string_view y) {
  if (x.size() != p256_size || y.size() != p256_size)
    return failure{.reason = reason::bad_request,
                   .message = "a P-256 key has two halves of 32 bytes"};
  auto point = std::string{'\x04'} + std::string{x} + std::string{y};
  std::string curve = "P-256";
  OSSL_PARAM parameters[] = {
    OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, curve.data(), curve.size()),
    OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size()),
    OSSL_PARAM_construct_end()};
  return from_parameters("EC", parameters);
}

result<key> key::from_rsa(std::string_view modulus, std::string_view exponent) {
  if (modulus.size() < 256 || modulus.size() > 1024 || exponent.empty() || exponent.size() > 8)
    return failure{.reason = reason::bad_request, .message = "an RSA key has 2048 to 8192 bits"};
  auto n = little_endian(modulus);
  auto e = little_endian(exponent);
  OSSL_PARAM parameters[] = {
    OSSL_PARAM_construct_BN(OSSL_PKEY_PARAM_RSA_N, reinterpret_cast<unsigned char*>(n.data()),
                            n.size()),
    OSSL_PARAM_construct_BN(OSSL_PKEY_PARAM_RSA_E, reinterpret_cast<unsigned char*>(e.data()),
                            e.size()),
    OSSL_PARAM_construct_end()};
  return from_parameters("RSA", parameters);
}

std::string key::private_pem() const {
  invariant(has_private_, "the private half of a public key was asked for");
  auto out = writing();
  auto kind = EVP_PKEY_get_base_id(native());
  auto* write = kind == EVP_PKEY_RSA || kind == EVP_PKEY_EC
                  ? PEM_write_bio_PrivateKey_traditional
                  : PEM_write_bio_PrivateKey; // the others have no form of their own
  invariant(write(out.get(), native(), nullptr, nullptr, 0, nullptr, nullptr) == 1,
            "a key must be writable as PEM");
  return written(out.get());
}

std::string key::public_pem() const {
  auto out = writing();
  invariant(PEM_write_bio_PUBKEY(out.get(), native()) == 1, "a key must be writable as PEM");
  return written(out.get());
}

std::string key::public_der() const {
  unsigned char* der = nullptr;
  auto size = i2d_PUBKEY(native(), &der);
  invariant(size > 0, "a public key must be writable as DER");
  std::string out{reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)};
  OPENSSL_free(der);
  return out;
}

std::string key::public_hash() const { return "sha256:" + sha256_hex(public_der()); }

std::string key::id() const {
  // OpenSSL takes longer to encode a key than to sign with it, and each token asks for the same.
  thread_local std::weak_ptr<evp_pkey_st> last;
  thread_local std::string id_of_last;
  if (last.lock() != native_) {
    id_of_last = base64url(sha256(public_der()));
    last = native_;
  }
  return id_of_last;
}

result<std::pair<std::string, std::string>> key::coordinates() const {
  BIGNUM* x = nullptr;
  BIGNUM* y = nullptr;
  const auto* by = algorithm_of(*this);
  auto good = by != nullptr && EVP_PKEY_get_bn_param(native(), OSSL_PKEY_PARAM_EC_PUB_X, &x) == 1
              && EVP_PKEY_get_bn_param(native(), OSSL_PKEY_PARAM_EC_PUB_Y, &y) == 1;
  std::pair<std::string, std::string> out;
  if (good)
    out = {fixed_size(x, by->coordinate_size), fixed_size(y, by->coordinate_size)};
  BN_free(x);
  BN_free(y);
  if (!good)
    return openssl_failure("reading the coordinates of a key that is on no known curve");
  return out;
}

result<std::string> key::sign(std::string_view data) const {
  md_ctx_ptr context{EVP_MD_CTX_new()};
  const auto* by = algorithm_of(*this);
  if (!has_private_ || by == nullptr)
    return failure{.message = "signing needs a private key: RSA, P-256, P-384 or P-521"};
  std::size_t size = 0;
  const auto* digest = EVP_get_digestbyname(by->digest);
  if (EVP_DigestSignInit(context.get(), nullptr, digest, nullptr, native()) != 1
      || EVP_DigestSign(context.get(), nullptr, &size, bytes_of(data), data.size()) != 1)
    return openssl_failure("signing");
  std::string der(size, '\0');
  if (EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(der.data()), &size,
                     bytes_of(data), data.size())
      != 1)
    return openssl_failure("signing");
  der.resize(size);
  if (by->curve.empty())
    return der;
  return to_jose(der, by->coordinate_size);
}

bool key::verify(std::string_view data, std::string_view signature) const {
  const auto* by = algorithm_of(*this);
  if (by == nullptr)
    return false;
  std::string der;
  if (!by->curve.empty()) {
    der = from_jose(signature, by->coordinate_size);
    if (der.empty())
      return false;
    signature = der;
  }
  md_ctx_ptr context{EVP_MD_CTX_new()};
  const auto* digest = EVP_get_digestbyname(by->digest);
  auto good = EVP_DigestVerifyInit(context.get(), nullptr, digest, nullptr, native()) == 1
              && EVP_DigestVerify(context.get(), bytes_of(signature), signature.size(),
                                  bytes_of(data), data.size())
                   == 1;
  ERR_clear_error();
  return good;
}

bool key::same_public(const key& other) const { return EVP_PKEY_eq(native(), other.native()) == 1; }

std::string base64url(std::string_view bytes) {
  auto out = codec::to_base64(bytes);
  out.erase(out.find_last_not_of('=') + 1);
  std::ranges::replace(out, '+', '-');
  std::ranges::replace(out, '/', '_');
  return out;
}

std::string sha256_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (char c : sha256(bytes)) {
    out += digits[static_cast<unsigned char>(c) >> 4];
    out += digits[static_cast<unsigned char>(c) & 15];
  }
  return out;
}

std::string random_bytes(std::size_t count) {
  std::string out(count, '\0');
  invariant(RAND_bytes(reinterpret_cast<unsigned char*>(out.data()), static_cast<int>(count)) == 1,
            "the system must have random numbers");
  return out;
}

std::uint64_t random_number() {
  std::uint64_t out = 0;
  while (out == 0) {
    auto bytes = random_bytes(sizeof out);
    std::memcpy(&out, bytes.data(), sizeof out);
    out >>= 1U;
  }
  return out;
}

} // namespace troupe::pki
