// What the plans of StatefulSet, DaemonSet, Job and CronJob share: an object that makes others from
// a template, owns them and reports on them.
#pragma once

#include "actors/controllers/action.hpp"
#include "actors/controllers/claim.hpp"
#include "config/api/views/pod.hpp"

#include <nlohmann/json_fwd.hpp>

namespace troupe::workload {

/// A kind by both of its names.
struct kind {
  control::resource of;
  std::string name; // as in an object's `kind`
  std::string api_version() const {
    return of.group.empty() ? of.version : of.group + '/' + of.version;
  }
};

inline const kind pods{control::of::pods, "Pod"};
inline const kind claims{{"", "v1", "persistentvolumeclaims"}, "PersistentVolumeClaim"};
inline const kind deployments{control::of::deployments, "Deployment"};
inline const kind stateful_sets{{"apps", "v1", "statefulsets"}, "StatefulSet"};
inline const kind daemon_sets{{"apps", "v1", "daemonsets"}, "DaemonSet"};
inline const kind revisions{{"apps", "v1", "controllerrevisions"}, "ControllerRevision"};
inline const kind jobs{{"batch", "v1", "jobs"}, "Job"};
inline const kind cron_jobs{{"batch", "v1", "cronjobs"}, "CronJob"};

/// One plan creates, deletes or counts at most this many pods; the next plan goes on.
inline constexpr std::int64_t burst = 500;

/// Views as the cache keeps them: none is null, none is copied for a plan.
template <class View> using shared_views = std::vector<std::shared_ptr<const View>>;

/// Writes the plan of one object.
class parent {
public:
  /// All three must outlive it. `trouble`: why the last plan ended early.
  parent(const kind& what, const api::metadata& meta, const std::optional<failure>& trouble)
      : kind_(what), meta_(meta), trouble_(trouble) {}

  const api::metadata& meta() const { return meta_; }
  /// The reference that makes it the controller of another object.
  api::owner reference() const;

  void order(control::action a) { orders_.push_back(std::move(a)); }
  /// An Event, sent when the order before it has succeeded.
  void say(std::string why, std::string message);
  void warn(std::string why, std::string message);
  /// If the last plan failed, a warning of `intro` and the API's words; once in a plan.
  void warn_of_trouble(std::string why, const std::string& intro);
  /// Plans again after `wait`, or after a minute if that is sooner: the time of day may be set.
  void wake_after(duration wait);

  /// Ends the performance here unless the object is still as it was observed.
  void confirm();
  /// Merges `changes` into the status, whose JSON is `before`, if that changes it. Confirms, too.
  void report(const std::string& before, const nlohmann::json& changes);

  /// An object of its own with the labels, annotations, finalizers and spec of a template.
  nlohmann::json child(const kind& what, const nlohmann::json& from, const std::string& name) const;
  void create(const kind& what, const nlohmann::json& object);
  /// With the events of Jobs and DaemonSets.
  void create_pod(const nlohmann::json& pod);
  void delete_pod(const api::metadata& pod);

  /// Adopts or releases `who` as `how` says. True: it was its own and stays so.
  bool keeps(const kind& what, const api::metadata& who, control::tie how);

  /// The plan takes no more writes: it is not worth building any.
  bool full() const { return orders_.full(); }
  bool has_orders() const { return !orders_.empty(); }
  /// The plan; call it once.
  [[nodiscard]] control::actions done();

private:
  void emit(control::emit::kind what, std::string why, std::string message);
  void patch_status(std::string body);

  const kind& kind_;
  const api::metadata& meta_;
  const std::optional<failure>& trouble_;
  control::actions orders_;
  std::optional<duration> wake_;
  bool confirmed_ = false;
  bool warned_ = false;
};

/// A label or annotation; empty when absent.
std::string_view entry(const api::string_map& in, std::string_view key);
/// Seconds of a spec as a span, cut to 100 years so that sums with the time of day do not overflow.
duration span_of(std::int64_t seconds);
/// Whether the pod has been ready for `seconds`; if it only has to wait for that, `by` wakes then.
bool available(const views::pod& pod, std::int64_t seconds, instant now, parent& by);

} // namespace troupe::workload
