// The pods that one set controls, summed up, so that a plan need not look at each of them.
#pragma once

#include "actors/controllers/replica_set/observed.hpp"

#include <deque>
#include <functional>
#include <set>

namespace troupe::replica_set {

class ledger {
public:
  using pod_ptr = std::shared_ptr<const views::pod>;
  using node_counts = std::map<std::string, std::int64_t>;
  /// Up to this many pods, all are ranked anew for each deletion.
  static constexpr std::size_t always_ranked = 64;

  explicit ledger(const views::replica_set& set);
  [[nodiscard]] bool fits(const views::replica_set& set) const;

  /// The pod of that name as it is now. Null, or not controlled by the set: it does not count.
  void put(const std::string& name, const pod_ptr& pod);

  /// Completes `o`, whose `pods` are the orphans that the set selects. Adds the pods that the plan
  /// may act on, and sums up the others. `related` gives `o.on_nodes`; it is called only when the
  /// pods have to be ranked.
  void show(observed& o, const std::function<node_counts()>& related);

private:
  void count(const views::pod& p, std::int64_t sign);
  /// Names of active pods among which are the `count` that are worth least.
  std::set<std::string> candidates(std::size_t count, observed& o,
                                   const std::function<node_counts()>& related);

  std::string uid_;
  api::label_selector selector_;
  std::string template_;
  api::string_map labels_; // of the template
  bool deleted_ = false;

  std::map<std::string, pod_ptr> active_; // by name, as all here
  std::map<std::string, pod_ptr> strays_; // no longer selected
  std::map<std::string, pod_ptr> failed_;
  std::int64_t fully_labeled_ = 0;
  std::int64_t ready_ = 0;
  std::int64_t undated_ = 0;                    // ready, without a time
  std::map<instant, std::int64_t> ready_since_; // how many

  // A large set is not ranked for each deletion: one ranking serves for an eighth of its pods.
  std::deque<std::string> ranked_;
  std::set<std::string> unranked_; // active, and changed since
  node_counts ranked_on_;          // the nodes of `ranked_`, as they were then
  instant ranked_at_{};
};

} // namespace troupe::replica_set
