#include "actors/controllers/job/pods.hpp"

#include "actors/controllers/names.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::job {
namespace {

using nlohmann::json;

std::int64_t wanted_active(const view& job, const ledger& books) {
  auto succeeded = books.sums.succeeded.total();
  if (job.suspend)
    return 0;
  if (job.completions)
    return std::clamp<std::int64_t>(*job.completions - succeeded, 0, job.parallelism);
  // One success says that the queue is empty: the others finish what they have.
  return succeeded > 0 ? std::ssize(books.active) : job.parallelism;
}

/// Pods without an open index of their own, and of too many those that have come least far.
workers surplus(const view& job, const ledger& books, std::int64_t wanted) {
  auto rank = [](const worker* p) {
    return std::tuple{!p->tracked, p->node.empty(), p->phase == "Pending", !p->ready(),
                      p->meta.created};
  };
  auto ranked = books.active;
  std::stable_sort(ranked.begin(), ranked.end(),
                   [&](const auto* a, const auto* b) { return rank(a) < rank(b); });
  workers out;
  std::set<std::int64_t> taken;
  for (const auto* pod : ranked) {
    auto index = index_in(job, *pod);
    bool useful =
      !job.indexed || (index && !books.sums.is_over(*index) && taken.insert(*index).second);
    if ((!useful || wanted-- <= 0) && std::ssize(out) < workload::burst)
      out.push_back(pod);
  }
  return out;
}

/// The lowest `count` indexes that are neither over, at work nor pausing after a failure.
std::vector<std::int64_t> open_indexes(const observed& o, const ledger& books, std::int64_t count,
                                       workload::parent& by) {
  auto closed = books.sums.completed_indexes;
  auto close = [&](const workers& pods) {
    for (const auto* pod : pods)
      if (pod->index)
        closed.add(*pod->index);
  };
  close(books.active);
  if (o.job.waits_for_end)
    close(books.terminating);
  for (const auto& [index, failed] : books.of_index)
    if (failed.retry_at() > o.now) {
      closed.add(index);
      by.wake_after(failed.retry_at() - o.now);
    }
  std::vector<std::int64_t> out;
  for (std::int64_t index = 0; index < o.job.completions.value_or(0) && std::ssize(out) < count;) {
    auto open = books.sums.failed_indexes.first_missing(closed.first_missing(index));
    if (open == index)
      out.push_back(index++);
    else
      index = open;
  }
  return out;
}

void add_index_variable(json& container) {
  constexpr const char* name = "JOB_COMPLETION_INDEX";
  auto& env = container["env"];
  if (std::any_of(env.begin(), env.end(),
                  [&](const json& v) { return v.value("name", "") == name; }))
    return;
  json variable{{"name", name}};
  variable["valueFrom"]["fieldRef"]["fieldPath"] =
    std::string{"metadata.labels['"} + index_key + "']";
  env.push_back(std::move(variable));
}

void give_index(const view& job, const ledger& books, std::int64_t index, json& pod) {
  auto text = std::to_string(index);
  pod["metadata"]["labels"][index_key] = text;
  pod["spec"]["hostname"] = job.meta.name + '-' + text;
  for (const auto* list : {"initContainers", "containers"})
    if (pod["spec"].contains(list))
      for (auto& container : pod["spec"][list])
        add_index_variable(container);
  auto& annotations = pod["metadata"]["annotations"];
  annotations[index_key] = text;
  if (!job.limit_per_index)
    return;
  auto known = books.of_index.find(index);
  auto before = known == books.of_index.end() ? attempts{} : known->second.failures;
  annotations[failures_key] = std::to_string(before.counted);
  if (before.ignored > 0)
    annotations[ignored_key] = std::to_string(before.ignored);
}

void start(const observed& o, const ledger& books, std::int64_t count, workload::parent& by) {
  constexpr std::size_t longest_prefix = 58; // of random_name
  random_source random{o.seed};
  auto from = json::parse(o.job.pod_template);
  auto& finalizers = from["metadata"]["finalizers"];
  if (std::find(finalizers.begin(), finalizers.end(), tracking_finalizer) == finalizers.end())
    finalizers.push_back(tracking_finalizer);
  auto pod_with = [&](const std::string& infix) {
    auto prefix = o.job.meta.name.substr(0, longest_prefix - infix.size());
    if (prefix.ends_with('.'))
      prefix.pop_back();
    prefix += infix;
    auto pod = by.child(workload::pods, from, control::random_name(prefix, random));
    pod["metadata"]["generateName"] = prefix;
    return pod;
  };
  if (!o.job.indexed) {
    for (std::int64_t i = 0; i < count && !by.full(); ++i)
      by.create_pod(pod_with("-"));
    return;
  }
  for (auto index : open_indexes(o, books, count, by)) {
    if (by.full())
      return;
    auto pod = pod_with('-' + std::to_string(index) + '-');
    give_index(o.job, books, index, pod);
    by.create_pod(pod);
  }
}

/// Without the finalizer they do not count as failed. One that has ended meanwhile keeps it.
void stop(const workers& pods, workload::parent& by) {
  by.confirm();
  for (const auto* pod : pods)
    if (pod->tracked)
      by.order(untrack(control::exactly(workload::pods.of, pod->meta)));
  for (const auto* pod : pods)
    by.delete_pod(pod->meta);
}

} // namespace

void staff(const observed& o, const ledger& books, workload::parent& by) {
  auto wanted = wanted_active(o.job, books);
  if (auto extra = surplus(o.job, books, wanted); !extra.empty())
    return stop(extra, by);
  auto missing =
    wanted - std::ssize(books.active) - (o.job.waits_for_end ? std::ssize(books.terminating) : 0);
  if (missing <= 0)
    return;
  if (books.of_job.retry_at() > o.now)
    return by.wake_after(books.of_job.retry_at() - o.now);
  start(o, books, std::min(missing, workload::burst), by);
}

control::patch untrack(control::target pod) {
  json body;
  body["metadata"]["$deleteFromPrimitiveList/finalizers"].push_back(tracking_finalizer);
  return {.at = std::move(pod), .body = body.dump(), .how = api::patch_type::strategic};
}

} // namespace troupe::job
