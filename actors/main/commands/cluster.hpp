// How the command line reaches the processes of a cluster: their HTTPS, as the administrator.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/main/commands/options.hpp"
#include "actors/main/up/state.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <memory>

namespace troupe::program {

class cluster_client {
public:
  /// Reads the cluster's kubeconfig, and what `troupe up` keeps of its processes; where it was not
  /// started by that, on a master that founded or joined it, asks the cluster who belongs to it.
  /// If the kubeconfig's address does not answer, it asks the master in the data directory.
  /// Fails if the API is away for want of a majority.
  static result<cluster_client> open(const common_options& common);
  /// The same, but without a majority it knows the masters, and no nodes.
  static result<cluster_client> open_masters(const common_options& common);
  /// Fails if the API was away for want of a majority: who is unreachable, and what to do.
  result<void> check_majority() const;
  /// The URL of this machine's master if that stands in for the kubeconfig's address; else empty.
  const std::string& stand_in() const { return stand_in_; }

  /// Knows only the API, as whoever the file names: from any machine.
  static result<cluster_client> of_kubeconfig(const std::string& file);

  const up::state& state() const { return state_; }
  const up::process_state* find(std::string_view name) const;

  /// Asks one process (master or node) for JSON; failures of HTTP codes too.
  result<nlohmann::json> get(const up::process_state& of, const std::string& target,
                             duration deadline = 2s);
  result<nlohmann::json> post(const up::process_state& of, const std::string& target,
                              duration deadline = 2s);
  /// Follows a streamed answer of one process; `take` is called on another thread, and false ends
  /// it. Fails when nothing comes for `silent`, and on HTTP codes.
  result<void> stream(const up::process_state& of, const std::string& target,
                      const std::function<bool(std::string_view)>& take, duration silent);
  /// Asks the API at the kubeconfig's address.
  result<nlohmann::json> api(const std::string& target, duration deadline = 2s);
  result<nlohmann::json> api_post(const std::string& target, std::string body, duration deadline);

private:
  std::shared_ptr<http::client> client_of(const std::string& host, std::uint16_t port);
  result<nlohmann::json> ask(const std::string& host, std::uint16_t port, std::string method,
                             const std::string& target, duration deadline, std::string body = {});

  result<void> discover(const std::string& data_dir);
  result<void> reach(const kubeconfig::access& as);

  up::state state_;
  std::string host_ = "127.0.0.1"; // of the API
  std::uint16_t port_ = 0;
  std::string server_name_; // in its certificate; empty: the host
  std::string token_;       // a bearer's; empty: none
  std::string stand_in_;
  std::string no_majority_; // the message; empty: there is one
  std::optional<pki::tls_context> tls_;
  std::map<std::string, std::shared_ptr<http::client>> clients_;
};

} // namespace troupe::program
