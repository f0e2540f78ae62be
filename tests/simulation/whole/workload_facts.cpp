#include "tests/simulation/whole/workload_facts.hpp"

#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::sim {
namespace {

std::size_t count_at(const api::object& o, api::path where) {
  return std::stoul('0' + api::peek_text(*o.body, where));
}

bool has_finished(const api::object& job) {
  auto conditions = api::peek_raw(*job.body, {"status", "conditions"}).value_or("");
  return conditions.find(R"("Complete")") != conditions.npos
         || conditions.find(R"("Failed")") != conditions.npos;
}

/// Whether `key` has had no other value than this one.
bool is_only(std::map<std::string, std::string>& in, const std::string& key,
             const std::string& value) {
  return in.emplace(key, value).first->second == value;
}

} // namespace

void workload_facts::expect(bool holds, const api::object& of, const std::string& otherwise) {
  if (!holds)
    to_.violation("revision " + to_string(of.meta.version) + ": " + of.kind + " " + of.meta.name
                  + " " + otherwise);
}

void workload_facts::take(const std::string& key, const api::object_ptr& o) {
  static const std::set<std::string> kinds{
    "Pod", "Node",    "StatefulSet",           "DaemonSet",       "ControllerRevision",
    "Job", "CronJob", "PersistentVolumeClaim", "PersistentVolume"};
  if (!o || !kinds.contains(o->kind)) {
    objects_.erase(key);
    return;
  }
  objects_[key] = o;
  if (const auto* owner = o->meta.controller(); owner != nullptr && owner->kind == "Job")
    take_worker(*o, jobs_[owner->uid]);
  else if (o->kind == "Job")
    take_job(*o);
  else if (o->kind == "PersistentVolumeClaim")
    take_claim(*o);
  else if (o->kind == "PersistentVolume")
    take_volume(*o);
}

void workload_facts::take_worker(const api::object& pod, job_story& story) {
  if (api::peek_text(*pod.body, {"status", "phase"}) != "Succeeded"
      || !story.succeeded.insert(pod.meta.uid).second)
    return;
  ++to_.count["pods of Jobs succeeded"];
  if (auto index = pod.meta.labels.find("batch.kubernetes.io/job-completion-index");
      index != pod.meta.labels.end())
    story.indexes.insert(index->second);
  else if (std::count(pod.meta.finalizers.begin(), pod.meta.finalizers.end(),
                      "batch.kubernetes.io/job-tracking")
           > 0)
    story.owed.insert(pod.meta.uid);
}

void workload_facts::take_job(const api::object& job) {
  auto& story = jobs_[job.meta.uid];
  if (job.meta.controller() != nullptr)
    expect(is_only(runs_, job.meta.name, job.meta.uid), job, "was made twice");
  bool indexed = api::peek_text(*job.body, {"spec", "completionMode"}) == "Indexed";
  for (std::string how : {"succeeded", "failed"}) {
    auto open = nlohmann::json::parse(
      api::peek_raw(*job.body, {"status", "uncountedTerminatedPods", how}).value_or("[]"));
    for (const auto& uid : open)
      story.noted[how].insert(uid.get<std::string>());
    auto sum = count_at(job, {"status", how}) + open.size();
    expect(indexed && how == "succeeded" ? sum <= story.indexes.size()
                                         : sum == story.noted[how].size(),
           job, "counts " + std::to_string(sum) + " as " + how + ": one twice, or one no more");
  }
  const auto& good = story.noted["succeeded"];
  const auto& bad = story.noted["failed"];
  for (const auto& uid : good)
    expect(story.succeeded.contains(uid) && !bad.contains(uid), job, "counts a false success");
  if (has_finished(job))
    for (const auto& uid : story.owed)
      expect(good.contains(uid) || bad.contains(uid), job, "has finished without counting a pod");
}

void workload_facts::take_claim(const api::object& claim) {
  auto volume = api::peek_text(*claim.body, {"spec", "volumeName"});
  if (volume.empty())
    return;
  to_.count["claims bound"] += claim_of_.contains(volume) ? 0 : 1;
  expect(is_only(volume_of_, claim.meta.uid, volume), claim, "is bound to a second volume");
  expect(is_only(claim_of_, volume, claim.meta.uid), claim, "has the volume of another");
}

void workload_facts::take_volume(const api::object& volume) {
  if (auto claim = api::peek_text(*volume.body, {"spec", "claimRef", "uid"}); !claim.empty())
    expect(is_only(volume_of_, claim, volume.meta.name), volume, "is the second of its claim");
}

std::string workload_facts::restless(const api::object& o) const {
  auto count = [&](auto holds) {
    return static_cast<std::size_t>(std::count_if(
      objects_.begin(), objects_.end(), [&](const auto& other) { return holds(*other.second); }));
  };
  auto is_there = [&](const std::string& uid) {
    return count([&](const auto& other) { return other.meta.uid == uid; }) > 0;
  };
  if (const auto* owner = o.meta.controller();
      owner != nullptr && owner->kind != "ReplicaSet" && !is_there(owner->uid))
    return "is an orphan";
  if (o.kind == "PersistentVolume"
      && !is_there(api::peek_text(*o.body, {"spec", "claimRef", "uid"})))
    return "is left of a claim that is gone";
  if (o.meta.deleted || (o.kind == "Pod" && !o.meta.finalizers.empty()))
    return "is held";
  if (o.kind == "Job"
      && (!has_finished(o) || api::peek_raw(*o.body, {"spec", "ttlSecondsAfterFinished"})))
    return "has not finished, or not expired";
  // It is due a minute after the world began, by the leader's clock, which may be behind.
  if (o.kind == "CronJob" && !api::peek_raw(*o.body, {"status", "lastScheduleTime"})
      && api::peek_text(*o.body, {"metadata", "creationTimestamp"}) < "2026-01-01T00:01:00Z")
    return "has not run yet";
  if (o.kind != "StatefulSet" && o.kind != "DaemonSet")
    return {};
  bool daemons = o.kind == "DaemonSet";
  auto wanted = daemons ? count([](const auto& other) { return other.kind == "Node"; })
                        : count_at(o, {"spec", "replicas"});
  auto pods = count([&](const auto& other) {
    const auto* owner = other.meta.controller();
    return other.kind == "Pod" && owner != nullptr && owner->uid == o.meta.uid;
  });
  if (pods == wanted && count_at(o, {"status", daemons ? "numberReady" : "readyReplicas"}) == wanted
      && count_at(o, {"status", daemons ? "updatedNumberScheduled" : "updatedReplicas"}) == wanted
      && count_at(o, {"status", "observedGeneration"}) == count_at(o, {"metadata", "generation"}))
    return {};
  return "has " + std::to_string(pods) + " of " + std::to_string(wanted)
         + " pods: " + std::string{api::peek_raw(*o.body, {"status"}).value_or("")};
}

std::string workload_facts::unrest() const {
  for (const auto& [key, o] : objects_)
    if (auto why = restless(*o); !why.empty())
      return o->kind + " " + o->meta.name + " " + why;
  return {};
}

} // namespace troupe::sim
