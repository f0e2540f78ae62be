// The cluster's API as this machine reaches it with what its data directory holds.
#pragma once

#include "actors/main/install/parts.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

#include <nlohmann/json_fwd.hpp>

namespace troupe::install {

struct own_api {
  kubeconfig::access as;          // without a server
  std::vector<std::string> hosts; // of masters, in the order in which they are tried
  std::uint16_t port = 6443;

  /// The first answer that another master would not improve on. HTTP codes from 300 on are
  /// failures; a body that is no JSON is null. A PATCH is a merge patch.
  [[nodiscard]] result<nlohmann::json> ask(const std::string& method, const std::string& target,
                                           const std::string& body = {},
                                           duration deadline = 5s) const;
};

/// As the administrator, with a certificate made for the occasion, at this master alone.
result<own_api> api_of(const settings::master& with);
/// As the node, at all masters that it knows.
result<own_api> api_of(const settings::node& with);

/// Of the masters that the node has heard of.
std::vector<std::string> master_hosts(const settings::node& with);
/// "sha256:..." of the CA that this master or node trusts.
template <class T> result<std::string> ca_hash_of(const T& with);
/// What is saved in its directory. T: settings::master or settings::node.
template <class T> result<T> settings_in(const part& p, const std::vector<std::string>& sets = {});

} // namespace troupe::install
