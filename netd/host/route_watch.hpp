// Whether the routes or interfaces of this network namespace have changed, by the kernel's
// notifications. Asking costs one system call while nothing has.
#pragma once

#include "netd/host/route.hpp"

#include <memory>
#include <set>

namespace troupe::host {

/// Errs on one side only: before the first `list`, after a failure, and when notifications were
/// lost, everything counts as changed.
class route_watch {
public:
  explicit route_watch(bool with_ipv6 = false);
  ~route_watch();
  route_watch(const route_watch&) = delete;
  route_watch& operator=(const route_watch&) = delete;

  /// As `listed_routes`.
  result<std::vector<listed_route>> list();
  /// Since the last `list`.
  bool routes_changed();
  /// Any interface or IPv4 address, since the last call.
  bool take_links_changed();
  /// The caller has just set and deleted these routes of its own: that is no change.
  /// `whole`: it may have deleted any of its own that is not in `set`.
  void pass_over(const std::vector<route>& set, const std::vector<std::string>& deleted,
                 bool whole = false);
  /// From now on everything counts as changed.
  void doubt() { routes_ = links_ = true; }

private:
  struct connection;
  std::unique_ptr<connection> connection_; // null: not listening
  std::set<int> routed_;                   // interfaces that routes lead through
  bool with_ipv6_;
  bool routes_ = true;
  bool links_ = true;
};

} // namespace troupe::host
