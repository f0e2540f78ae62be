#include "actors/main/master/master_secrets.hpp"

#include "actors/main/certificates/judge.hpp"
#include "config/base/encoding.hpp"
#include "config/pki/files.hpp"
#include "store/seal/configuration.hpp"

#include <nlohmann/json.hpp>

namespace troupe::program {

std::string pki_dir_of(const settings::master& with) {
  return with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
}

result<secrets> load_secrets(const settings::master& with) {
  auto dir = pki_dir_of(with);
  OR_RETURN(auto upkeep, renewal::start_upkeep(with, std::chrono::system_clock::now()));
  OR_RETURN(auto shared, pki::load_shared_secrets(dir));
  OR_RETURN(auto own, pki::load_master(dir));
  auto proxy_ca = shared.front_proxy_ca.cert();
  if (!with.proxy_ca_file.empty()) {
    OR_RETURN(auto text, pki::read_file(with.proxy_ca_file));
    OR_RETURN(proxy_ca, pki::certificate::from_pem(text));
  }
  return secrets{std::move(shared), std::move(own), std::move(proxy_ca), std::move(upkeep)};
}

authn::token_authority_ptr tokens_of(const settings::master& with,
                                     const pki::shared_secrets& shared) {
  auto address = renewal::server_of(with);
  return std::make_shared<const authn::token_authority>(
    authn::token_authority{.signs = shared.service_accounts,
                           .verifies = shared.token_verifiers(),
                           .issuer = with.token_issuer,
                           .audiences = with.api_audiences,
                           .key_set_address = address + "/openid/v1/jwks"});
}

certificates::sign signer_of(const pki::authority& ca) {
  return
    [ca](const pki::signing_request& wanted, const pki::grant& granted) -> result<std::string> {
      OR_RETURN(auto made, ca.sign(wanted, granted));
      return made.to_pem();
    };
}

result<seal::keyring_ptr> sealing_keys(const settings::master& with) {
  if (with.encryption_config.empty())
    return seal::keyring_ptr{};
  OR_RETURN(auto bytes, pki::read_secret_file(with.encryption_config));
  return read_text(with.encryption_config, bytes, seal::read_configuration);
}

std::string ca_of(const secrets& s) { return s.shared.ca.cert().to_pem(); }

std::map<std::string, std::string> authentication_of(const settings::master& with,
                                                     const secrets& s) {
  auto list = [](const std::vector<std::string>& names) { return nlohmann::json(names).dump(); };
  return {{"client-ca-file", ca_of(s)},
          {"requestheader-client-ca-file", s.proxy_ca.to_pem()},
          {"requestheader-allowed-names", list(with.proxy_names)},
          {"requestheader-username-headers", list(with.proxy_user)},
          {"requestheader-group-headers", list(with.proxy_groups)},
          {"requestheader-extra-headers-prefix", list(with.proxy_extra)}};
}

} // namespace troupe::program
