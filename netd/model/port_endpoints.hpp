// The endpoints of one port of a Service, kept up to date slice by slice. Pure.
#pragma once

#include "netd/model/ways.hpp"

#include <map>

namespace troupe::netd {

class port_endpoints {
public:
  /// What one slice gives to the port.
  struct share {
    served_slice_ptr slice;
    std::uint16_t port = 0;
    std::array<std::size_t, 3> taken{}; // of each kind of its members; at most all
    auto operator<=>(const share&) const = default;
  };
  /// Where a node begins among equals, if it cannot take all.
  static std::size_t turn_of(const node_place& here);

  /// From now on it has these. Looks only at the members of shares that have changed, unless the
  /// zone has. `here` always names the same node.
  void follow(std::vector<share> now, const node_place& here);

  bool empty() const { return counts_.empty(); }
  /// The ready ones that are meant for this node or its zone, as long as hints say so of all: else
  /// the few with hints would get everything. Else all that are ready, or all that still serve.
  const endpoint_set& near() const;
  /// Those on this node that are ready; when none is, those that still serve.
  const endpoint_set& local() const;

private:
  enum role : std::uint8_t { ready, serving, ready_here, serving_here, for_node, for_zone, roles };
  void count(const share& of, const node_place& here, int by);

  std::vector<share> shares_; // sorted
  std::string zone_;
  std::map<endpoint, std::array<int, roles>> counts_; // slices may repeat an endpoint
  std::array<endpoint_set, roles> sets_;
  int without_node_hint_ = 0; // ready members
  int without_zone_hint_ = 0;
};

} // namespace troupe::netd
