// What has changed of one Service's pods and slices, so that a plan looks only at that part.
#pragma once

#include "actors/controllers/endpoints/plan.hpp"

#include <functional>

namespace troupe::endpoints {

/// Its selector; nothing for a Service that is not ours.
std::optional<api::label_selector> selector_of(const views::service& s);

/// What both ledgers keep: the selected pods that have an address.
class members {
public:
  using pod_ptr = std::shared_ptr<const views::pod>;
  using service_ptr = std::shared_ptr<const views::service>;

  explicit members(service_ptr service);
  [[nodiscard]] bool fits(const service_ptr& service) const;

protected:
  /// Notes the pod of that name as it is now; null: it is gone. Answers what it replaces (or null)
  /// if an endpoint may differ by that; nothing if none does. `anyway`: its node has changed.
  std::optional<pod_ptr> replace(const std::string& name, const pod_ptr& pod, bool anyway);
  /// Null: it is no member.
  [[nodiscard]] const views::pod* find(const std::string& name) const;
  /// Adds a copy of what an endpoint is made of.
  static void add_to(observed& o, const views::pod& p);

private:
  service_ptr service_;
  std::optional<api::label_selector> selector_;
  std::map<std::string, pod_ptr> pods_; // by name
};

/// A plan gets the slices that may be wrong with their pods, the pods that are in no slice, and
/// slices with room for those.
class slice_ledger : public members {
public:
  using slice_ptr = std::shared_ptr<const views::endpoint_slice>;
  using members::members;

  void put_pod(const std::string& name, const pod_ptr& pod, bool anyway);
  /// Null: it is gone, or not this Service's.
  void put_slice(const std::string& name, const slice_ptr& slice);

  /// Fills in `pods`, `slices` and `other_slices`.
  void show(observed& o);
  /// What the plan of `o` does not write is right, until it changes.
  void planned(const observed& o, const control::actions& plan);

private:
  void file(const views::endpoint_slice& s, bool there);
  void doubt(const std::string& pod);
  void add_room(std::set<std::string>& slices) const;

  std::map<std::string, slice_ptr> slices_;              // by name, as all here
  std::map<std::string, std::set<std::string>> holders_; // of each pod, the slices that name it
  /// By ports: the slices that are not full, with their free places.
  std::map<std::vector<views::endpoint_port>, std::set<std::pair<std::size_t, std::string>>> roomy_;
  std::set<std::string> doubted_;  // slices
  std::set<std::string> homeless_; // pods
};

/// One for each IP family of the Service. Slices of any other go to the first, which removes them.
class slice_ledgers {
public:
  explicit slice_ledgers(const members::service_ptr& service);
  [[nodiscard]] bool fits(const members::service_ptr& service) const {
    return each_.front().fits(service);
  }
  void put_pod(const std::string& name, const members::pod_ptr& pod, bool anyway);
  void put_slice(const std::string& name, const slice_ledger::slice_ptr& slice);

  /// `of` has the Service and the seed. `complete(o)` adds what is known of the pods' nodes.
  control::actions plan(const observed& of, const std::function<void(observed&)>& complete);

private:
  std::vector<ip_family> families_;
  std::vector<slice_ledger> each_;
};

/// A plan gets the pods that fit into the Endpoints, and one more.
class legacy_ledger : public members {
public:
  using members::members;

  void put_pod(const std::string& name, const pod_ptr& pod, bool anyway);
  /// The Endpoints object has changed.
  void doubt() { doubted_ = true; }

  /// Fills in `pods`. `complete(o)` adds what is known of their nodes. False: no plan is needed.
  bool show(observed& o, const std::function<void(observed&)>& complete);
  void planned(const control::actions& plan) { doubted_ = !plan.empty(); }

private:
  using rank = std::tuple<bool, std::string, std::string>; // not ready, address, name
  std::set<std::string> changed_;
  std::map<std::string, rank> ranks_; // by name
  std::set<rank> order_;
  std::optional<rank> last_shown_; // nothing: all were shown
  bool doubted_ = true;
};

} // namespace troupe::endpoints
