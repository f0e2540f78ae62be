// A master's keys and certificates, read from its disk, and what is made of them.
#pragma once

#include "actors/api/auth/tokens.hpp"
#include "actors/controllers/certificates/plan.hpp"
#include "actors/main/certificates/upkeep.hpp"
#include "config/pki/cluster.hpp"
#include "config/settings/settings.hpp"
#include "store/seal/keyring.hpp"

#include <map>
#include <string>

namespace troupe::program {

struct secrets {
  pki::shared_secrets shared;
  pki::master_credentials own;
  pki::certificate proxy_ca; // of front proxies
  renewal::upkeep_ptr upkeep;
};

std::string pki_dir_of(const settings::master& with);
/// Repairs its own certificates and the kubeconfig first. Fails with what a file lacks.
result<secrets> load_secrets(const settings::master& with);
/// The cluster's authority, PEM.
std::string ca_of(const secrets& s);

/// Service-account tokens, by the keys that all masters share.
authn::token_authority_ptr tokens_of(const settings::master& with,
                                     const pki::shared_secrets& shared);
certificates::sign signer_of(const pki::authority& ca);
/// Null: nothing is encrypted at rest.
result<seal::keyring_ptr> sealing_keys(const settings::master& with);
/// The ConfigMap extension-apiserver-authentication, as Kubernetes publishes it for API servers
/// behind its own.
std::map<std::string, std::string> authentication_of(const settings::master& with,
                                                     const secrets& s);

} // namespace troupe::program
