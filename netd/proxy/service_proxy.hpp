// What all proxy modes have in common: they differ only in their appliers.
#pragma once

#include "netd/model/ended.hpp"
#include "netd/proxy/applier.hpp"
#include "netd/proxy/health.hpp"
#include "netd/proxy/proxy.hpp"
#include "netd/proxy/second_chance.hpp"

#include <functional>

namespace troupe::netd {

/// Once the rules stand, UDP flows to endpoints that went are forgotten, and those that found none;
/// so are TCP connections that such an endpoint has never answered. Answers health checks.
class service_proxy final : public proxy {
public:
  using appliers = std::map<ip_family, std::unique_ptr<applier>>;
  /// Routes of a family without an applier are not served. `remove_earlier` is called once the
  /// rules stand, until it succeeds; null: there is nothing to remove.
  explicit service_proxy(appliers by_family, std::function<result<void>()> remove_earlier = {})
      : appliers_(std::move(by_family)), remove_earlier_(std::move(remove_earlier)) {}

  result<void> apply(const route_changes& changes) override;
  result<void> verify() override;
  result<void> close() override;
  /// See proxy_options; networks of either family. Holds from the next `apply` on.
  void spare(const std::vector<std::string>& spared, const std::vector<std::string>& ceded);
  /// The kernel has rules, if perhaps not the newest.
  bool exists();

private:
  void put(const std::string& service, service_routes routes);
  result<void> forget_ended();
  result<void> forget_strays();
  result<void> answer_health_checks();

  appliers appliers_;
  std::function<result<void>()> remove_earlier_;
  std::map<std::string, service_routes> routes_; // as put
  std::set<ended_way> ended_;                    // UDP: to be forgotten once the rules stand
  std::set<endpoint> departed_;                  // TCP: likewise
  second_chance waiting_;
  health_server health_;
  std::map<health_server::subject, health_port> health_ports_; // still to be served so
  bool ours_ = false;                                          // there may be rules of this process
  bool strayed_ = true; // UDP flows may have begun under other rules, or none
};

} // namespace troupe::netd
