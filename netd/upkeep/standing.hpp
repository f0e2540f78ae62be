// Whether this node is in the group that serves pods, counted node by node. Pure.
#pragma once

#include "netd/upkeep/layout.hpp"
#include "netd/upkeep/reach.hpp"

namespace troupe::netd {

/// Of nodes whose pods do not answer each other's probes, the largest group serves pods, and of
/// equal groups that with the oldest Node. Of two with one address, the older does.
/// A node that may turn out to be in a smaller group starts no first pod until that is known,
/// or until the pods of another segment have answered.
class standing {
public:
  /// Of this node: its name, its machine's address, and a fit that has a subnet and an uplink.
  standing(const std::string& name, std::string address, const fitted& here);

  /// Adds another living node (`by` is 1), or takes back what the same arguments added (-1).
  /// `fix`: what to do if it is silent.
  void count(const std::string& name, const node_network& n, reach is, int by,
             std::string fix = {});
  /// Adds its findings, and whether the node waits.
  void judge(fitted& out) const;

private:
  using seniority = std::pair<instant, std::string>;
  struct group {
    std::map<std::string, int> addresses; // with the number of nodes there
    std::set<seniority> members;
    void count(const std::string& address, const seniority& its, int by);
    bool outranks(const group& other) const;
  };
  using groups = std::map<ip_range, group>; // by their network, were it as large as ours
  ip_range segment_of(const std::string& address) const;

  seniority own_;
  std::string address_;
  ip_range segment_;
  group ours_;
  groups cut_off_;
  groups suspected_;                          // those, and what further probes may add to them
  int ours_far_ = 0;                          // its nodes on other segments
  std::map<std::string, std::pair<std::string, std::string>>
    silent_;                                  // addresses and fixes, by name
  std::set<std::string> older_here_;          // names of nodes with this one's address
};

} // namespace troupe::netd
