// A key pair as a value: made (ECDSA P-256), read, written as PEM, used to sign.
#pragma once

#include "config/base/result.hpp"

#include <memory>
#include <string>
#include <string_view>

struct evp_pkey_st; // OpenSSL's EVP_PKEY

namespace troupe::pki {

/// Holds the private half, or only the public one. Copies share the key; nothing changes it.
class key {
public:
  /// A new P-256 key pair from OpenSSL's generator.
  static result<key> generate();
  /// Reads a private key (PKCS#8, SEC1, PKCS#1) or a public key (SubjectPublicKeyInfo) in PEM,
  /// of any kind.
  static result<key> from_pem(std::string_view pem);
  /// A public P-256 key by X and Y, as a JWK set has them. Fails when that is no point of the
  /// curve.
  static result<key> from_coordinates(std::string_view x, std::string_view y);
  /// A public RSA key by modulus and exponent, big-endian; of 2048 to 8192 bits.
  static result<key> from_rsa(std::string_view modulus, std::string_view exponent);
  /// Takes over OpenSSL's reference.
  static key adopt(evp_pkey_st* native, bool has_private);

  bool has_private() const { return has_private_; }
  /// In the form of its own algorithm (BEGIN EC PRIVATE KEY), which every client reads; PKCS#8 some
  /// do not. Requires has_private().
  std::string private_pem() const;
  /// SubjectPublicKeyInfo.
  std::string public_pem() const;
  /// SubjectPublicKeyInfo in DER.
  std::string public_der() const;
  /// "sha256:" and the hex SHA-256 of public_der(): kubeadm's --discovery-token-ca-cert-hash.
  std::string public_hash() const;
  /// The `kid` that Kubernetes gives a service-account key: base64url of the SHA-256 of
  /// public_der().
  std::string id() const;
  /// X and Y of an ECDSA key, each of its curve's size, as a JWK set shows them. Fails for RSA.
  result<std::pair<std::string, std::string>> coordinates() const;

  /// A token's signature (algorithm.hpp). Fails for a public key, or one of no algorithm.
  result<std::string> sign(std::string_view data) const;
  /// Checks what sign() makes.
  bool verify(std::string_view data, std::string_view signature) const;

  bool same_public(const key& other) const;
  evp_pkey_st* native() const { return native_.get(); }

private:
  key(evp_pkey_st* native, bool has_private);

  std::shared_ptr<evp_pkey_st> native_;
  bool has_private_ = false;
};

/// RFC 4648 section 5 without padding, as JWTs use it.
std::string base64url(std::string_view bytes);
/// Lower-case hex of the SHA-256 of `bytes`.
std::string sha256_hex(std::string_view bytes);
/// `count` bytes from OpenSSL's generator, for tokens and identifiers that must not be guessed.
std::string random_bytes(std::size_t count);
/// From 1 to 2^63 - 1: any reader of JSON keeps it.
std::uint64_t random_number();

} // namespace troupe::pki
