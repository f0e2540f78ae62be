// The pods that one budget selects, summed up, so that a plan need not look at each of them.
#pragma once

#include "actors/controllers/disruption/observed.hpp"

#include <set>

namespace troupe::disruption {

class ledger {
public:
  using pod_ptr = std::shared_ptr<const views::pod>;

  explicit ledger(const views::disruption_budget& budget) : selector_(budget.selector) {}
  [[nodiscard]] bool fits(const views::disruption_budget& budget) const {
    return budget.selector == selector_;
  }

  /// The pod of that name as it is now. Null, or not selected: it does not count.
  void put(const std::string& name, const pod_ptr& pod);

  /// Lists in `o` the pods that its budget names as disrupted and one pod of each controller, and
  /// sums up the others.
  void show(observed& o) const;

private:
  api::label_selector selector_;
  std::map<std::string, pod_ptr> pods_;                   // by name
  std::map<std::string, std::set<std::string>> by_owner_; // names by the controller's uid, or ""
  std::int64_t healthy_ = 0;
};

} // namespace troupe::disruption
