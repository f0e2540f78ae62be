#include "actors/controllers/job/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/workload/observe.hpp"

namespace troupe::job {
namespace {

/// Before the key of a pod that may be a stray; all other keys are Jobs'.
constexpr std::string_view stray_mark = "pod:";

/// The pods of each Job that its plan has to see.
class roster {
public:
  void pod_changed(const control::cache& c, const api::object_ptr& now,
                   const api::object_ptr& before) {
    auto left = crew_of(before);
    if (!left.empty()) {
      --crews_[left].size;
      crews_[left].open.erase(before->meta.name);
    }
    if (auto joined = crew_of(now); !joined.empty())
      add(crews_[joined], c.shared_view<worker>(workload::pods.of, now));
    if (!left.empty() && crews_[left].size == 0)
      crews_.erase(left);
  }

  void show(observed& to) const {
    auto found = crews_.find(control::key_of(to.job.meta.ns, to.job.meta.uid));
    if (found == crews_.end())
      return;
    to.last_success = found->second.last_success;
    for (const auto& [name, pod] : found->second.open)
      to.pods.push_back(pod);
  }

  std::size_t open_pods(const api::metadata& job) const {
    auto found = crews_.find(control::key_of(job.ns, job.uid));
    return found == crews_.end() ? 0 : found->second.open.size();
  }

private:
  struct crew {
    std::int64_t size = 0;                                     // all its pods
    std::map<std::string, std::shared_ptr<const worker>> open; // by name; all but counted successes
    instant last_success{};
  };

  /// "namespace/uid" of the pod's Job; empty: there is no pod, or it has none.
  static std::string crew_of(const api::object_ptr& pod) {
    const auto* owner = pod ? pod->meta.controller() : nullptr;
    return owner != nullptr && owner->kind == workload::jobs.name
             ? control::key_of(pod->meta.ns, owner->uid)
             : "";
  }

  static void add(crew& to, const std::shared_ptr<const worker>& pod) {
    ++to.size;
    if (pod && pod->phase == "Succeeded")
      to.last_success = std::max(to.last_success, pod->stopped);
    if (pod && (pod->tracked || pod->phase != "Succeeded"))
      to.open.emplace(pod->meta.name, pod);
  }

  std::map<std::string, crew> crews_;
};

control::actions stray_plan(const control::cache& c, const api::object_ptr& pod) {
  if (!pod || !is_tracked(pod->meta))
    return {};
  const auto* owner = pod->meta.controller();
  auto named =
    owner == nullptr
      ? nullptr
      : workload::view_at<view>(c, workload::jobs, control::key_of(pod->meta.ns, owner->name));
  return plan_stray(pod->meta, named.get());
}

void add_if_stray(const control::cache& c, const api::object_ptr& pod, control::keys& due) {
  if (!stray_plan(c, pod).empty())
    due.insert(std::string{stray_mark} + control::key_of(pod->meta));
}

/// A Job that has finished or is gone counts no more.
void job_changed(const control::cache& c, const api::object_ptr& now, const api::object_ptr& before,
                 control::keys& due) {
  const auto& meta = (before ? before : now)->meta;
  auto seen = c.shared_view<view>(workload::jobs.of, now);
  if (!seen || seen->meta.uid != meta.uid || seen->finished() != nullptr)
    for (const auto& pod : c.owned(workload::pods.of, meta.ns, meta.uid))
      add_if_stray(c, pod, due);
}

} // namespace
} // namespace troupe::job

namespace troupe::control {

registration job_controller(const dependencies&) {
  auto crews = std::make_shared<job::roster>();
  registration out;
  out.name = "job";
  out.component = "job-controller";
  out.reads = {workload::jobs.of, of::pods};
  out.concerns = [crews](const cache& c, const resource& of, const api::object_ptr& now,
                         const api::object_ptr& before, keys& due) {
    if (of == of::pods) {
      crews->pod_changed(c, now, before);
      job::add_if_stray(c, now, due);
    } else {
      job::job_changed(c, now, before, due);
    }
    for (const auto& o : {now, before})
      workload::add_concerned<job::view>(c, workload::jobs, of, o, due);
  };
  out.plan = [crews](const cache& c, const std::string& key, const moment& m) -> actions {
    if (key.starts_with(job::stray_mark)) {
      auto [ns, name] = parts_of(key.substr(job::stray_mark.size()));
      return job::stray_plan(c, c.get(of::pods, ns, name));
    }
    auto seen = workload::view_at<job::view>(c, workload::jobs, key);
    if (!seen)
      return {};
    job::observed o{.now = m.now,
                    .seed = m.seed,
                    .job = *seen,
                    .pods = workload::orphans_for<job::worker>(c, workload::pods, *seen),
                    .trouble = m.trouble};
    crews->show(o);
    return job::plan(o);
  };
  out.pause = [crews](const cache& c, const std::string& key, const actions&) {
    auto [ns, name] = parts_of(key);
    auto job = c.get(workload::jobs.of, ns, name);
    return workload::pause_for(job ? crews->open_pods(job->meta) : 0);
  };
  out.counts = workload::selected_pods<job::view>(workload::jobs);
  out.subject = [](const std::string& key) -> target {
    auto stray = key.starts_with(job::stray_mark);
    auto [ns, name] = parts_of(key.substr(stray ? job::stray_mark.size() : 0));
    return {stray ? of::pods : workload::jobs.of, ns, name};
  };
  out.finalizer = job::tracking_finalizer;
  return out;
}

registration job_expiry_controller(const dependencies&) {
  registration out;
  out.name = "ttl-after-finished";
  out.component = "ttl-after-finished-controller";
  out.reads = {workload::jobs.of};
  out.concerns = [](const cache&, const resource&, const api::object_ptr& now,
                    const api::object_ptr&, keys& due) {
    if (now)
      due.insert(key_of(now->meta));
  };
  out.plan = [](const cache& c, const std::string& key, const moment& m) {
    auto seen = workload::view_at<job::view>(c, workload::jobs, key);
    return seen ? job::plan_expiry(*seen, m.now) : actions{};
  };
  return out;
}

} // namespace troupe::control
