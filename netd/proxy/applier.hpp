// What a proxy mode is: it makes the kernel do what routes say, for one IP family.
#pragma once

#include "netd/model/routes.hpp"

namespace troupe::netd {

struct proxy_options {
  std::string table = "troupe";
  std::string cluster_cidr; // pods of the whole cluster: "10.244.0.0/16"
  std::string service_cidr; // "10.96.0.0/12"
  std::vector<std::string>
    no_masquerade; // destinations that pods reach with their own address, beside cluster_cidr
  std::string bridge = "cbr0"; // of this node's pods
  /// Packets between two pods of this node pass the rules on their way in only: answers must come
  /// by this node's own address to be translated back.
  bool bridge_passes_by = false;
  /// Networks that the machine has within service_cidr: what no Service takes is not refused there.
  std::vector<std::string> spared{};
  /// Those of them in which only pods reach Services: for all others they are the machine's.
  std::vector<std::string> ceded{};
  ip_family family = ip_family::v4; // of all of the above
};

/// Calls may block; one at a time, on any thread. What it has made outlives it, as pods do.
class applier {
public:
  applier() = default;
  applier(const applier&) = delete;
  applier& operator=(const applier&) = delete;
  virtual ~applier() = default;

  /// From the next `commit` on, these are the routes of that Service ("namespace/name"). All are of
  /// its family. Keeping a copy of a way is cheap, and `endpoint_set::since` then tells what has
  /// changed in it at the cost of that change.
  virtual void put(const std::string& service, const std::vector<service_route>& routes) = 0;
  /// Changes what differs. The first call replaces whatever an earlier process left, and breaks no
  /// connection; so does the first after a failure of `commit` or `verify`, and after `remove`.
  virtual result<void> commit() = 0;
  /// Fails when somebody else has changed what it made.
  virtual result<void> verify() = 0;
  /// See proxy_options; holds from the next `commit` on.
  virtual void spare(std::vector<std::string> spared, std::vector<std::string> ceded) = 0;
  /// Flows that are translated to it are the mode's own, and reach their endpoints from there.
  virtual bool relays_at(const endpoint&) const { return false; }
  /// The kernel has rules of this mode, whoever made them.
  virtual bool exists() = 0;
  /// Removes those. None is no failure, nor is a machine that cannot run the mode. Touches nothing
  /// of another mode or family, and needs no more of the options than the family.
  virtual result<void> remove() = 0;
};

} // namespace troupe::netd
