// The domains that a topology key divides the nodes into, and counts per domain.
#pragma once

#include "actors/scheduler/picture/intern.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace troupe::scheduler {

using domain_id = std::int32_t; // of one topology key
inline constexpr domain_id no_domain = -1;

/// All values of one label key among the nodes.
struct topology {
  name_id key = 0;
  std::unordered_map<name_id, domain_id> by_value;
  std::vector<domain_id> of_node;            // no_domain: the node lacks the label
  std::vector<std::vector<node_id>> members; // per domain
};

/// Counts per domain; most domains have none. Every workload has such counts by node, so they take
/// memory for all domains only once many are counted.
class tally {
public:
  std::int32_t at(domain_id d) const {
    if (d >= 0 && static_cast<std::size_t>(d) < counts_.size())
      return counts_[static_cast<std::size_t>(d)];
    auto found = std::ranges::lower_bound(few_, d, {}, &count::domain);
    return found != few_.end() && found->domain == d ? found->n : 0;
  }
  /// Answers the count afterwards.
  std::int32_t add(domain_id d, std::int32_t n) {
    if (d < 0)
      return 0;
    used_ = true;
    total_ += n;
    if (counts_.empty() && few_.size() < most_few)
      return add_to_few(d, n);
    for (auto [domain, so_far] : std::exchange(few_, {}))
      dense(domain) = so_far;
    return dense(d) += n;
  }
  std::int64_t total() const { return total_; }
  /// Something was counted since it was cleared.
  bool used() const { return used_; }
  void clear() { *this = {}; }

private:
  static constexpr std::size_t most_few = 64;
  struct count {
    domain_id domain = 0;
    std::int32_t n = 0;
  };

  std::int32_t add_to_few(domain_id d, std::int32_t n) {
    auto found = std::ranges::lower_bound(few_, d, {}, &count::domain);
    if (found == few_.end() || found->domain != d)
      found = few_.insert(found, {d, 0});
    const auto after = found->n += n;
    if (after == 0)
      few_.erase(found);
    return after;
  }
  std::int32_t& dense(domain_id d) {
    if (static_cast<std::size_t>(d) >= counts_.size())
      counts_.resize(static_cast<std::size_t>(d) + 1 + counts_.size() / 2);
    return counts_[static_cast<std::size_t>(d)];
  }

  std::vector<count> few_;           // by domain, without zeros; empty once `counts_` is used
  std::vector<std::int32_t> counts_; // dense: a filter asks for thousands of nodes in a row
  std::int64_t total_ = 0;
  bool used_ = false;
};

} // namespace troupe::scheduler
