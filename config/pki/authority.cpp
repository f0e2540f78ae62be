#include "config/pki/prolong.hpp"
#include "config/pki/x509.hpp"

#include <algorithm>
#include <array>
#include <openssl/rand.h>

namespace troupe::pki {
namespace {

constexpr std::size_t serial_bytes = 16;

result<void> set_serial(X509* of) {
  auto bytes = random_bytes(serial_bytes);
  bytes[0] = static_cast<char>((bytes[0] & 0x7f) | 0x40); // positive, and always of full length
  auto* number =
    BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()), serial_bytes, nullptr);
  auto good = number != nullptr && BN_to_ASN1_INTEGER(number, X509_get_serialNumber(of)) != nullptr;
  BN_free(number);
  if (!good)
    return openssl_failure("giving a certificate its number");
  return {};
}

result<void> set_life(X509* of, instant from, instant until) {
  auto first = std::chrono::system_clock::to_time_t(from);
  auto last = std::chrono::system_clock::to_time_t(until);
  if (ASN1_TIME_set(X509_getm_notBefore(of), first) == nullptr
      || ASN1_TIME_set(X509_getm_notAfter(of), last) == nullptr)
    return openssl_failure("dating a certificate");
  return {};
}

/// All that certificates of authorities and of others have in common.
result<x509_ptr> begin(const identity& who, const key& public_key, instant now, duration life) {
  x509_ptr out{X509_new()};
  OR_RETURN(auto name, to_name(who));
  CHECK_RETURN(set_serial(out.get()));
  CHECK_RETURN(set_life(out.get(), now - backdated, now + life));
  if (X509_set_version(out.get(), X509_VERSION_3) != 1
      || X509_set_subject_name(out.get(), name.get()) != 1
      || X509_set_pubkey(out.get(), public_key.native()) != 1)
    return openssl_failure("making a certificate for " + who.name);
  return out;
}

struct usage_row {
  std::string_view name; // in the API's words
  std::string_view key_usage;
  std::string_view extended;
};
constexpr std::array<usage_row, 4> usage_rows{{
  {"digital signature", "digitalSignature", {}},
  {"key encipherment", "keyEncipherment", {}},
  {"client auth", {}, "clientAuth"},
  {"server auth", {}, "serverAuth"},
}};

void append(std::string& list, std::string_view word) {
  if (!word.empty())
    list.append(list.empty() ? "" : ",").append(word);
}

result<void> add_usages(X509* to, const X509* issuer, const std::vector<std::string>& names) {
  std::string plain = "critical";
  std::string extended;
  for (const auto& name : names) {
    const auto* row = std::find_if(usage_rows.begin(), usage_rows.end(),
                                   [&](const usage_row& r) { return r.name == name; });
    if (row == usage_rows.end())
      return failure{.reason = reason::invalid,
                     .message = "the usage \"" + name + "\" is not one that is granted"};
    append(plain, row->key_usage);
    append(extended, row->extended);
  }
  if (plain != "critical")
    CHECK_RETURN(add_extension(to, issuer, NID_key_usage, plain));
  if (!extended.empty())
    CHECK_RETURN(add_extension(to, issuer, NID_ext_key_usage, extended));
  return {};
}

using extensions =
  std::unique_ptr<STACK_OF(X509_EXTENSION), decltype([](STACK_OF(X509_EXTENSION) * all) {
                    sk_X509_EXTENSION_pop_free(all, X509_EXTENSION_free);
                  })>;

/// The alternative names of a request, as they are.
result<void> copy_names(X509* to, X509_REQ* from) {
  extensions all{X509_REQ_get_extensions(from)};
  auto at = X509v3_get_ext_by_NID(all.get(), NID_subject_alt_name, -1);
  if (at >= 0 && X509_add_ext(to, X509v3_get_ext(all.get(), at), -1) != 1)
    return openssl_failure("taking over a request's alternative names");
  return {};
}

result<certificate> finish(x509_ptr made, const X509* issuer, const key& secret) {
  if (X509_set_issuer_name(made.get(), X509_get_subject_name(issuer)) != 1)
    return openssl_failure("naming the issuer of a certificate");
  if (X509_get_ext_by_NID(issuer, NID_subject_key_identifier, -1) >= 0)
    CHECK_RETURN(add_extension(made.get(), issuer, NID_authority_key_identifier, "keyid"));
  // Ed25519 has its digest built in.
  const auto* digest =
    EVP_PKEY_get_base_id(secret.native()) == EVP_PKEY_ED25519 ? nullptr : EVP_sha256();
  if (X509_sign(made.get(), secret.native(), digest) == 0)
    return openssl_failure("signing a certificate");
  return certificate::adopt(made.release());
}

} // namespace

result<authority> authority::generate(std::string_view name, instant now, duration life) {
  OR_RETURN(auto secret, key::generate());
  OR_RETURN(auto made, begin({.name = std::string{name}}, secret, now, life));
  CHECK_RETURN(add_extension(made.get(), made.get(), NID_basic_constraints, "critical,CA:TRUE"));
  CHECK_RETURN(add_extension(made.get(), made.get(), NID_key_usage,
                             "critical,digitalSignature,keyEncipherment,keyCertSign"));
  CHECK_RETURN(add_extension(made.get(), made.get(), NID_subject_key_identifier, "hash"));
  auto* self = made.get();
  OR_RETURN(auto cert, finish(std::move(made), self, secret));
  return authority{{std::move(cert), std::move(secret)}};
}

result<authority> authority::from_pem(std::string_view certificate_pem, std::string_view key_pem) {
  OR_RETURN(auto self, read_credential(certificate_pem, key_pem));
  if (!self.cert.is_authority())
    return failure{.reason = reason::bad_request,
                   .message =
                     "the certificate of " + self.cert.who().name + " is not an authority's"};
  return authority{std::move(self)};
}

result<credential> authority::issue(const subject& about, instant now, duration life) const {
  OR_RETURN(auto secret, key::generate());
  OR_RETURN(auto cert, sign(secret, about, now, life));
  return credential{std::move(cert), std::move(secret)};
}

result<certificate> authority::sign(const key& public_key, const subject& granted, instant now,
                                    duration life) const {
  OR_RETURN(auto made, begin(granted.who, public_key, now, life));
  OR_RETURN(auto names, alternative_names(granted));
  const auto* issuer = self_.cert.native();
  CHECK_RETURN(add_extension(made.get(), issuer, NID_basic_constraints, "critical,CA:FALSE"));
  CHECK_RETURN(
    add_extension(made.get(), issuer, NID_key_usage, "critical,digitalSignature,keyEncipherment"));
  CHECK_RETURN(add_extension(made.get(), issuer, NID_ext_key_usage, usages(granted.use)));
  if (!names.empty())
    CHECK_RETURN(add_extension(made.get(), issuer, NID_subject_alt_name, names));
  return finish(std::move(made), issuer, self_.secret);
}

result<certificate> authority::sign(const signing_request& wanted, const grant& granted) const {
  x509_ptr made{X509_new()};
  const auto* issuer = self_.cert.native();
  auto* asked = wanted.native();
  CHECK_RETURN(set_serial(made.get()));
  CHECK_RETURN(set_life(made.get(), granted.from, std::min(granted.until, self_.cert.not_after())));
  if (X509_set_version(made.get(), X509_VERSION_3) != 1
      || X509_set_subject_name(made.get(), X509_REQ_get_subject_name(asked)) != 1
      || X509_set_pubkey(made.get(), wanted.public_key().native()) != 1)
    return openssl_failure("making a certificate for " + wanted.about().who.name);
  CHECK_RETURN(add_extension(made.get(), issuer, NID_basic_constraints, "critical,CA:FALSE"));
  CHECK_RETURN(add_usages(made.get(), issuer, granted.usages));
  CHECK_RETURN(copy_names(made.get(), asked));
  return finish(std::move(made), issuer, self_.secret);
}

result<certificate> prolong(const authority& ca, instant now) {
  x509_ptr made{X509_dup(ca.cert().native())};
  if (!made)
    return openssl_failure("copying the certificate of " + ca.cert().who().name);
  CHECK_RETURN(set_serial(made.get()));
  CHECK_RETURN(set_life(made.get(), std::min(ca.cert().not_before(), now - backdated),
                        std::max(ca.cert().not_after(), now + authority_life)));
  // It may name the old serial number.
  if (auto at = X509_get_ext_by_NID(made.get(), NID_authority_key_identifier, -1); at >= 0)
    X509_EXTENSION_free(X509_delete_ext(made.get(), at));
  OR_RETURN(auto next, finish(std::move(made), ca.cert().native(), ca.secret()));
  return certificate::from_pem(next.to_pem()); // OpenSSL caches what it has read of the old one
}

duration life_of(const certificate& c) {
  return std::max<duration>(c.not_after() - c.not_before() - backdated, 0s);
}

} // namespace troupe::pki
