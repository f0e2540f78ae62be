// A client certificate through the API's CertificateSigningRequests, where the CA's key is not.
#pragma once

#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/certificate.hpp"

namespace troupe::renewal {

/// Asks and approves as `as`, and waits up to 30 s for the signer, which may shorten `life`.
/// The request stays as a record unless this fails.
result<pki::credential> issue_by_request(const kubeconfig::access& as, const pki::identity& who,
                                         duration life);

} // namespace troupe::renewal
