#include "config/pki/adoption.hpp"

#include "config/pki/files.hpp"
#include "config/pki/jwt.hpp"
#include "config/pki/ownership.hpp"

#include <algorithm>
#include <openssl/evp.h>
#include <string>
#include <vector>

namespace troupe::pki {
namespace {

constexpr int least_security_bits = 112; // RSA 2048
constexpr std::string_view other_pki_dir = "name another directory with --set pkiDir=DIR";

failure unusable(const std::filesystem::path& file, const std::string& why) {
  return {.reason = reason::invalid, .message = "use " + file.string() + ": " + why};
}

/// Fails when `file` is there without `needed`.
result<void> check_paired(const std::filesystem::path& file, const std::filesystem::path& needed) {
  if (!is_taken(file) || is_taken(needed))
    return {};
  return in_the_way(file, "cannot be used without " + needed.filename().string(),
                    "put " + needed.filename().string() + " beside it");
}

result<authority> adopt_authority(const std::filesystem::path& dir, const std::string& name,
                                  authority otherwise, instant now) {
  auto cert = dir / (name + ".crt");
  auto secret = dir / (name + ".key");
  CHECK_RETURN(check_paired(cert, secret));
  CHECK_RETURN(check_paired(secret, cert));
  if (!is_taken(cert))
    return otherwise;
  OR_RETURN(auto found, load_authority(dir, name));
  if (!found.cert().valid_at(now))
    return unusable(cert, "it has expired or is not valid yet; renew it, or check the clock");
  return found;
}

/// The hashes of the public keys in a certificate, a private key or sa.pub; none if it is no such
/// file.
result<std::vector<std::string>> hashes_in(const std::filesystem::path& file) {
  OR_RETURN(auto pem, file.extension() == ".key" ? read_secret_file(file) : read_file(file));
  std::vector<std::string> out;
  if (file.extension() == ".pub") {
    for (const auto& one : read_public_keys(pem))
      out.push_back(one.public_hash());
  } else if (file.extension() == ".crt") {
    if (auto cert = certificate::from_pem(pem))
      out.push_back(cert->public_key().public_hash());
  } else if (auto secret = key::from_pem(pem); secret && secret->has_private()) {
    out.push_back(secret->public_hash());
  }
  return out;
}

/// Fails when `file` is there and holds no key, or one that is not among `hashes`.
result<void> check_holds(const std::filesystem::path& file,
                         const std::vector<std::string>& hashes) {
  if (!is_taken(file))
    return {};
  OR_RETURN(auto found, hashes_in(file));
  auto wanted = [&](const std::string& one) { return std::ranges::count(hashes, one) != 0; };
  if (!found.empty() && std::ranges::all_of(found, wanted))
    return {};
  return in_the_way(file, "is not this cluster's", other_pki_dir);
}

result<void> write_missing(const std::filesystem::path& file, std::string_view content,
                           secrecy mode) {
  return is_taken(file) ? result<void>{} : write_file(file, content, mode);
}

result<void> add_authority(const authority& ca, const std::filesystem::path& dir,
                           const std::string& name) {
  CHECK_RETURN(write_missing(dir / (name + ".key"), ca.secret().private_pem(), secrecy::secret));
  return write_missing(dir / (name + ".crt"), ca.cert().to_pem(), secrecy::open);
}

} // namespace

result<authority> load_authority(const std::filesystem::path& dir, std::string_view name) {
  auto file = dir / (std::string{name} + ".crt");
  OR_RETURN(auto cert, read_file(file));
  OR_RETURN(auto secret, read_secret_file(dir / (std::string{name} + ".key")));
  auto out = authority::from_pem(cert, secret);
  if (!out)
    return unusable(file, out.error().message + "; it must be a CA's certificate, and "
                            + std::string{name} + ".key its key, in PEM without a passphrase");
  if (!out->cert().signed_by(out->cert()))
    return unusable(file, "it is an intermediate CA, and only a self-signed one is supported");
  if (EVP_PKEY_get_security_bits(out->secret().native()) < least_security_bits)
    return unusable(file, "its key is too short for TLS; take RSA of 2048 bits or more, or ECDSA");
  return out;
}

result<key> load_token_key(const std::filesystem::path& dir) {
  OR_RETURN(auto pem, read_secret_file(dir / "sa.key"));
  auto out = key::from_pem(pem);
  auto signature = out ? out->sign("a token") : result<std::string>{out.error()};
  if (!signature)
    return unusable(
      dir / "sa.key",
      signature.error().message
        + "; `openssl ecparam -name prime256v1 -genkey -noout` makes a key that signs "
          "tokens");
  return out;
}

result<shared_secrets> adopt_shared_secrets(const std::filesystem::path& dir, instant now) {
  OR_RETURN(auto out, make_shared_secrets(now));
  OR_RETURN(out.ca, adopt_authority(dir, "ca", out.ca, now));
  OR_RETURN(out.front_proxy_ca, adopt_authority(dir, "front-proxy-ca", out.front_proxy_ca, now));
  OR_RETURN(out.front_proxy, out.front_proxy_ca.issue(out.front_proxy.cert.about(), now));
  CHECK_RETURN(check_paired(dir / "sa.pub", dir / "sa.key"));
  if (is_taken(dir / "sa.key")) {
    OR_RETURN(out.service_accounts, load_token_key(dir));
  }
  if (is_taken(dir / "sa.pub")) {
    OR_RETURN(auto pem, read_file(dir / "sa.pub"));
    out.former_service_accounts = read_public_keys(pem);
    std::erase_if(out.former_service_accounts,
                  [&](const key& one) { return one.same_public(out.service_accounts); });
  }
  return out;
}

result<void> check_same_authority(const std::filesystem::path& dir, std::string_view ca_hash) {
  CHECK_RETURN(check_holds(dir / "ca.crt", {std::string{ca_hash}}));
  return check_holds(dir / "ca.key", {std::string{ca_hash}});
}

result<void> check_same_secrets(const shared_secrets& shared, const std::filesystem::path& dir) {
  CHECK_RETURN(check_same_authority(dir, shared.ca.hash()));
  CHECK_RETURN(check_holds(dir / "front-proxy-ca.crt", {shared.front_proxy_ca.hash()}));
  CHECK_RETURN(check_holds(dir / "front-proxy-ca.key", {shared.front_proxy_ca.hash()}));
  CHECK_RETURN(check_holds(dir / "sa.key", {shared.service_accounts.public_hash()}));
  std::vector<std::string> verifiers;
  for (const auto& one : shared.token_verifiers())
    verifiers.push_back(one.public_hash());
  return check_holds(dir / "sa.pub", verifiers);
}

result<void> add(const shared_secrets& shared, const std::filesystem::path& dir) {
  CHECK_RETURN(check_same_secrets(shared, dir));
  CHECK_RETURN(add_authority(shared.ca, dir, "ca"));
  CHECK_RETURN(add_authority(shared.front_proxy_ca, dir, "front-proxy-ca"));
  CHECK_RETURN(add(shared.front_proxy, dir, "front-proxy-client"));
  CHECK_RETURN(
    write_missing(dir / "sa.key", shared.service_accounts.private_pem(), secrecy::secret));
  std::string verifiers;
  for (const auto& one : shared.token_verifiers())
    verifiers += one.public_pem();
  return write_missing(dir / "sa.pub", verifiers, secrecy::open);
}

result<void> add(const credential& what, const std::filesystem::path& dir, std::string_view name) {
  const std::string plain{name};
  auto own = std::string{own_prefix} + plain;
  auto taken = is_taken(dir / (plain + ".crt")) || is_taken(dir / (plain + ".key"))
               || is_taken(dir / (own + ".crt"));
  return save(what, dir, taken ? own : plain);
}

} // namespace troupe::pki
