// The nodes of a carrier, with their texts read and checked. Pure.
#pragma once

#include "config/base/ip_range.hpp"
#include "netd/podnet/carrier.hpp"

#include <functional>

namespace troupe::netd {

/// Each list has at most one of each IP family.
struct checked_node {
  std::vector<ip_range> addresses{};
  std::vector<ip_range> subnets{};
  bool lives = true;
  bool operator==(const checked_node&) const = default;
};

/// Null: none is of that family.
const ip_range* first_in(ip_family family, const std::vector<ip_range>& all);
bool any_holds(const std::vector<ip_range>& all, const ip_range& part);

/// Nothing unless it is an address by which another machine can be reached from any link: no
/// loopback, multicast or link-local IPv6 address, for example.
std::optional<ip_range> machine_address(const std::string& text);

/// `invalid` unless they are one or two networks of different families, and none is a default
/// route.
result<std::vector<ip_range>> read_pod_ranges(const std::vector<std::string>& texts);

class roster {
public:
  explicit roster(std::vector<ip_range> pod_ranges) : ranges_(std::move(pod_ranges)) {}

  /// Is told of another node after it has come (`by` is 1) and before it goes (-1); one that
  /// changes does both. The node stays at its place in memory in between.
  using listener = std::function<void(const std::string& name, const checked_node&, int by)>;
  /// False: nothing has changed.
  bool apply(const carried_changes& changes, const listener& tell = {});

  /// A whole change has come.
  bool is_known() const { return known_; }
  const std::vector<ip_range>& pod_ranges() const { return ranges_; }
  const checked_node& self() const { return self_; }
  const std::map<std::string, checked_node>& others() const { return others_; }

private:
  checked_node checked(const carried_node& given) const;
  bool put(const std::string& name, const std::optional<carried_node>& now, const listener& tell);

  std::vector<ip_range> ranges_;
  checked_node self_;
  std::map<std::string, checked_node> others_;
  bool known_ = false;
};

} // namespace troupe::netd
