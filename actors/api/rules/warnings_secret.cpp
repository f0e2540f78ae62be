// A Secret for TLS that no server could use.
#include "actors/api/rules/warnings.hpp"
#include "config/codec/base64.hpp"
#include "config/pki/certificate.hpp"

#include <openssl/decoder.h>
#include <openssl/err.h>
#include <openssl/x509.h>

namespace troupe::rules {
namespace {

/// The key is read only as one of the certificate's algorithm: to read others can take minutes.
bool is_key_of(const pki::certificate& cert, std::string_view pem) {
  const auto* shown = X509_get0_pubkey(cert.native());
  EVP_PKEY* secret = nullptr;
  for (const char* algorithm : {"RSA", "EC", "ED25519"})
    if (shown != nullptr && EVP_PKEY_is_a(shown, algorithm) == 1) {
      auto* decoder = OSSL_DECODER_CTX_new_for_pkey(&secret, "PEM", nullptr, algorithm,
                                                    EVP_PKEY_KEYPAIR, nullptr, nullptr);
      const auto* bytes = reinterpret_cast<const unsigned char*>(pem.data());
      auto size = pem.size();
      OSSL_DECODER_from_data(decoder, &bytes, &size);
      OSSL_DECODER_CTX_free(decoder);
    }
  auto same = secret != nullptr && EVP_PKEY_eq(shown, secret) == 1;
  EVP_PKEY_free(secret);
  ERR_clear_error();
  return same;
}

/// The first block whose label ends so; empty: there is none.
std::string pem_block(const json& data, const char* key, const std::string& label) {
  auto text = codec::from_base64(text_of(data, key)).value_or("");
  auto mark = label + "-----";
  auto first = text.find(mark);
  auto begin = text.rfind("-----BEGIN ", first);
  auto last = first == std::string::npos ? first : text.find(mark, first + 1);
  if (begin == std::string::npos || last == std::string::npos)
    return {};
  return text.substr(begin, last + mark.size() - begin) + "\n";
}

} // namespace

void note_secret(const json& tree, notes& out) {
  if (text_of(tree, "type") != "kubernetes.io/tls")
    return;
  auto shown = pem_block(member(tree, "data"), "tls.crt", "CERTIFICATE");
  auto secret = pem_block(member(tree, "data"), "tls.key", "PRIVATE KEY");
  if (shown.empty())
    out.add("tls: failed to find any PEM data in certificate input");
  else if (secret.empty())
    out.add("tls: failed to find any PEM data in key input");
  else if (auto cert = pki::certificate::from_pem(shown); !cert)
    out.add("x509: malformed certificate");
  else if (!is_key_of(*cert, secret))
    out.add("tls: private key does not match public key");
}

} // namespace troupe::rules
