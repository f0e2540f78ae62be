#include "actors/main/commands/own_access.hpp"

#include "actors/main/master/https_get.hpp"
#include "config/kubeconfig/user.hpp"

#include <cstdlib>
#include <filesystem>

namespace troupe::program {

result<kubeconfig::access> own_access(const common_options& common, const std::string& file,
                                      const std::string& context) {
  if (!file.empty())
    return kubeconfig::load_as_user({file}, context);
  const char* named = std::getenv("KUBECONFIG");
  std::string all = named == nullptr ? "" : named;
  std::vector<std::filesystem::path> listed;
  for (std::size_t at = 0; at < all.size();) {
    auto end = std::min(all.find(':', at), all.size());
    auto one = all.substr(at, end - at);
    at = end + 1;
    if (!one.empty() && std::filesystem::exists(one))
      listed.emplace_back(one);
  }
  if (!listed.empty())
    return kubeconfig::load_as_user(listed, context);
  const char* home = std::getenv("HOME");
  for (const auto& one : {common.data_dir + "/kubeconfig",
                          std::string{home == nullptr ? "" : home} + "/.kube/config"})
    if (std::filesystem::exists(one))
      return kubeconfig::load_as_user({one}, context);
  return failure{.reason = reason::not_found,
                 .message = "find a kubeconfig: none is in " + common.data_dir
                            + " nor in ~/.kube/config; name it with --kubeconfig or KUBECONFIG"};
}

result<std::optional<pki::tls_context>> tls_for(const kubeconfig::access& as) {
  OR_RETURN(auto at, kubeconfig::parse_server(as.server));
  std::optional<pki::tls_context> tls;
  if (at.tls) {
    auto bundle = as.ca_pem;
    if (bundle.empty() && !as.insecure) {
      OR_RETURN(bundle, read_ca_bundle());
    }
    OR_RETURN(tls, pki::tls_context::client(
                     {.certificate_pem = as.certificate_pem,
                      .key_pem = as.key_pem,
                      .ca_pem = bundle,
                      .check = as.insecure ? pki::peer_check::none : pki::peer_check::required,
                      .alpn = {"http/1.1"}}));
  }
  return tls;
}

result<std::shared_ptr<http::client>> client_for(const kubeconfig::access& as) {
  OR_RETURN(auto at, kubeconfig::parse_server(as.server));
  OR_RETURN(auto tls, tls_for(as));
  return std::make_shared<http::client>(
    http::client_settings{.host = at.host, .port = at.port, .server_name = as.server_name},
    std::move(tls));
}

} // namespace troupe::program
