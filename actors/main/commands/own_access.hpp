// For commands that ask the API as whoever runs them.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/main/commands/options.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

namespace troupe::program {

/// Of `file`; if that is empty, of KUBECONFIG, DATA_DIR/kubeconfig or ~/.kube/config, else
/// not_found. An empty `context` is the current one.
result<kubeconfig::access> own_access(const common_options& common, const std::string& file,
                                      const std::string& context);

/// For its server, with its certificate if it has one; none: the server speaks plain HTTP.
result<std::optional<pki::tls_context>> tls_for(const kubeconfig::access& as);

/// Reaches its server, with its certificate if it has one. The token is the caller's to send.
result<std::shared_ptr<http::client>> client_for(const kubeconfig::access& as);

} // namespace troupe::program
