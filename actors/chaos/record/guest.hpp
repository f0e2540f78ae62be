// The user for whom a master hosts a run: their rights, and requests made with them. Blocks.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/chaos/record/format.hpp"
#include "actors/chaos/record/host.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

namespace troupe::chaos {

/// How to be `who`, the asker of `what`, at this master. A certificate, or a console session, which
/// stands for one, gets a new certificate for `life`, or for less if the shown one ends sooner. Any
/// other token is used as it is, so that it ends with what it is bound to. Fails with forbidden for
/// impersonation, front proxies and anonymous users: the audit log must name who really asks.
result<kubeconfig::access> access_of(const host_dependencies& with, const http::request& what,
                                     const api::user& who, instant now, duration life);

class guest {
public:
  /// At the master that listens at `host`.
  static result<guest> at(const kubeconfig::access& as, const std::string& host,
                          std::uint16_t port);

  /// An answer of 300 or more is a failure with its reason. Unavailable: nothing was done.
  result<nlohmann::json> ask(std::string method, std::string target, std::string body = {},
                             duration deadline = 5s);

  /// Makes `id` the one hosted run of the cluster, in the ConfigMap `hosted`. Fails with conflict
  /// while another is alive, and with forbidden when the user could not publish a record.
  result<void> claim(const std::string& id, instant now);
  /// For a run that has no record, and never will.
  void release();

private:
  std::unique_ptr<http::client> client_;
  std::string token_;
  std::string claimed_; // the resourceVersion of the claim
};

} // namespace troupe::chaos
