// The driver of nftables mode: applies scripts by libnftables in this network namespace.
#pragma once

#include "netd/host/rule_generation.hpp"
#include "netd/proxy/health.hpp"
#include "netd/proxy/nftables/rules.hpp"
#include "netd/proxy/proxy.hpp"
#include "netd/proxy/second_chance.hpp"

#include <memory>

struct nft_ctx;

namespace troupe::netd {

/// Owns the table: made anew, with all that is wanted, by the first `apply` and by the first one
/// after a failure, so that whatever else was there is replaced in one transaction; removed by
/// `close` only: pods outlive this process. UDP flows to endpoints that went are forgotten, and
/// those that found none; so are TCP connections that such an endpoint has never answered.
class nft_table final : public proxy {
public:
  static result<std::unique_ptr<nft_table>> open(nft_options options);

  result<void> apply(const route_changes& changes) override;
  result<void> verify() override;
  result<void> close() override;
  /// See nft_options; holds from the next `apply` on.
  void spare(std::vector<std::string> spared, std::vector<std::string> ceded);
  /// The kernel has a table, if perhaps not the newest.
  bool exists();
  /// As `close`, whoever made it.
  result<void> remove();

private:
  struct release {
    void operator()(nft_ctx* context) const;
  };
  using context = std::unique_ptr<nft_ctx, release>;
  nft_table(context c, nft_options options);
  result<std::string> run(const std::string& script);
  result<void> change(const std::string& script);
  result<void> remember_frame();
  result<void> compare();
  void put(const std::string& service, service_routes routes);
  result<void> forget_ended();
  result<void> answer_health_checks();

  context context_;
  nft_options options_;
  nft_elements wanted_;
  std::map<std::string, service_routes> routes_; // as put
  std::set<ended_way> ended_;                    // UDP: to be forgotten once the rules stand
  std::set<endpoint> departed_;                  // TCP: likewise
  second_chance waiting_;
  health_server health_;
  std::map<std::string, health_port> health_ports_; // by Service: still to be served so
  bool stands_ = false;                             // the kernel's table is as we believe
  std::string frame_; // chains and maps as the kernel listed them when they were made
  std::map<std::string, std::string> exempt_; // likewise the elements that no Service made
  host::rule_generation rules_;
  std::optional<std::uint32_t> generation_; // of the kernel's rules when the table was surely right
  bool ours_ = false;                       // there may be a table of ours
};

} // namespace troupe::netd
