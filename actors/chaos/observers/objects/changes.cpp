#include "actors/chaos/observers/objects/changes.hpp"

#include "actors/chaos/observers/objects/rest.hpp"
#include "actors/chaos/observers/objects/runs.hpp"
#include "runtime/image/pause_image.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::chaos::objects {
namespace {

using nlohmann::json;

struct application_row {
  objects::kind kind;
  std::string_view standing; // the name of what is scaled and rolled; empty: nothing is
  std::string_view passing;  // how the names begin of what is created and deleted
  std::size_t batch;         // so many of these come or go at once
  std::size_t most;
};
// In the order of `application`.
constexpr std::array<application_row, 5> application_rows{{
  {kind::deployment, "chaos-web", "chaos-brief-", 1, 1},
  {kind::stateful_set, "chaos-db", "chaos-spare-", 1, 1},
  {kind::daemon_set, "chaos-agent", "", 0, 0},
  {kind::job, "", "chaos-job-", 1, 3},
  {kind::service, "", "chaos-port-", 3, 9},
}};

const application_row& row_for(application a) {
  return application_rows[static_cast<std::size_t>(a)];
}

/// Meets the Pod Security Standard "restricted".
json template_for(const std::string& name, const std::string& image, bool task) {
  auto out = json::parse(R"({
    "metadata": {"labels": {"version": "0"}},
    "spec": {
      "terminationGracePeriodSeconds": 2,
      "automountServiceAccountToken": false,
      "enableServiceLinks": false,
      "securityContext": {"runAsNonRoot": true, "runAsUser": 65534,
                          "seccompProfile": {"type": "RuntimeDefault"}},
      "containers": [{
        "name": "main",
        "imagePullPolicy": "IfNotPresent",
        "resources": {"requests": {"cpu": "1m", "memory": "1Mi"}},
        "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}
      }]}})");
  auto& container = out["spec"]["containers"][0];
  container["image"] = image.empty() ? image::pause_name : image.c_str();
  out["metadata"]["labels"]["app"] = name;
  if (task) {
    container["name"] = "task";
    out["spec"]["restartPolicy"] = "Never";
  } else if (image.empty()) {
    out["metadata"]["labels"][std::string{idle_label}] = "true";
  }
  return out;
}

json spec_for(kind k, const std::string& name, std::int64_t replicas, const std::string& image) {
  if (k == kind::service) {
    auto out = json::parse(R"({"ports": [{"port": 80}]})");
    const auto behind = row_for(application::deployment).standing;
    out["selector"]["app"] = std::string{behind};
    out["type"] = name == behind ? "ClusterIP" : "NodePort";
    return out;
  }
  json out;
  out["template"] = template_for(name, image, k == kind::job);
  if (k == kind::job) {
    out["completions"] = out["parallelism"] = 2;
    out["activeDeadlineSeconds"] = 10; // the default image never ends by itself
    return out;
  }
  out["selector"]["matchLabels"]["app"] = name;
  if (k != kind::daemon_set)
    out["replicas"] = replicas;
  if (k == kind::stateful_set)
    out["serviceName"] = name;
  return out;
}

json operation(const char* op, std::string path, json value) {
  return {{"op", op}, {"path", std::move(path)}, {"value", std::move(value)}};
}

std::string title_of(kind k, const std::string& name) {
  return std::string{row_of(k).singular()} + '/' + name;
}

} // namespace

application_plan::application_plan(application which, const workload& with, std::string ns,
                                   std::uint64_t seed)
    : which_(which)
    , replicas_(with.replicas)
    , image_(with.image)
    , ns_(std::move(ns))
    , random_(seed) {}

order application_plan::create(kind k, const std::string& name, std::int64_t replicas) const {
  json body;
  body["apiVersion"] = std::string{row_of(k).version};
  body["kind"] = std::string{row_of(k).name};
  body["metadata"]["name"] = name;
  body["metadata"]["labels"][std::string{step_label}] = "0";
  body["spec"] = spec_for(k, name, replicas, image_);
  return {.kind = k,
          .name = name,
          .replicas = body["spec"].contains("replicas") ? replicas : 0,
          .request = {.method = "POST", .target = path_of(k, ns_), .body = body.dump()},
          .text = title_of(k, name) + " is created"};
}

order application_plan::alter(const made& m, random_source& random) const {
  order out{.does = order::verb::change, .kind = m.kind, .name = m.name, .step = m.step + 1};
  const auto step = std::to_string(out.step);
  const auto label = "/metadata/labels/" + std::string{step_label};
  auto patch = json::array(
    {operation("test", label, std::to_string(m.step)), operation("replace", label, step)});
  if (m.replicas > 0 && random.chance(1, 2)) {
    const auto least = (replicas_ + 1) / 2;
    const auto most = replicas_ + least;
    out.replicas = static_cast<std::int64_t>(random.between(least, most - 1));
    out.replicas += out.replicas >= m.replicas ? 1 : 0;
    patch.push_back(operation("replace", "/spec/replicas", out.replicas));
    out.text = title_of(m.kind, m.name) + " is scaled to " + std::to_string(out.replicas);
  } else {
    patch.push_back(operation("replace", "/spec/template/metadata/labels/version", step));
    out.text = title_of(m.kind, m.name) + " rolls to version " + step;
  }
  out.request = {.method = "PATCH",
                 .target = path_of(m.kind, ns_) + '/' + m.name,
                 .body = patch.dump(),
                 .content_type = "application/json-patch+json"};
  return out;
}

order application_plan::remove(const made& m, random_source& random) const {
  const bool foreground = m.kind != kind::service && random.chance(1, 3);
  return {.does = order::verb::remove,
          .kind = m.kind,
          .name = m.name,
          .request = {.method = "DELETE",
                      .target = path_of(m.kind, ns_) + '/' + m.name + "?propagationPolicy="
                                + (foreground ? "Foreground" : "Background")},
          .text =
            title_of(m.kind, m.name) + " is deleted" + (foreground ? ", its pods first" : "")};
}

std::vector<order> application_plan::come_or_go(random_source& random) {
  const auto& row = row_for(which_);
  const bool go =
    passing_.size() + row.batch > row.most || (passing_.size() >= row.batch && random.chance(1, 3));
  std::vector<order> out;
  for (std::size_t i = 0; i < row.batch; ++i)
    out.push_back(go ? remove(passing_[i], random)
                     : create(row.kind, std::string{row.passing} + std::to_string(++numbered_), 2));
  return out;
}

std::vector<order> application_plan::first() {
  const auto& row = row_for(which_);
  if (row.standing.empty())
    return come_or_go(random_);
  std::vector out{create(row.kind, std::string{row.standing}, replicas_)};
  if (which_ == application::deployment)
    out.push_back(create(kind::service, std::string{row.standing}, 0));
  return out;
}

std::vector<order> application_plan::next(const store& now) {
  std::erase_if(removed_, [&](const made& m) { return now.find(m.kind, ns_, m.name) == nullptr; });
  random_source random{random_()}; // what one change draws does not shift the later ones
  if (standing_.empty() || (row_for(which_).batch > 0 && random.chance(1, 4)))
    return come_or_go(random);
  const auto& m = standing_.front();
  const auto* o = now.find(m.kind, ns_, m.name);
  if (random.chance(4, 5) && (o == nullptr || !settled(*o)))
    return {};
  return {alter(m, random)};
}

void application_plan::acknowledged(const order& o, const std::string& uid) {
  auto& all = o.name == row_for(which_).standing ? standing_ : passing_;
  if (o.does == order::verb::create) {
    all.insert(&all == &standing_ && o.kind != kind::service ? all.begin() : all.end(),
               {o.kind, o.name, uid, o.step, o.replicas});
    return;
  }
  auto found = std::ranges::find(all, o.name, &made::name);
  invariant(found != all.end(), "an order about an unknown object was acknowledged");
  if (o.does == order::verb::remove) {
    removed_.push_back(*found);
    all.erase(found);
    return;
  }
  found->step = o.step;
  found->replicas = o.replicas > 0 ? o.replicas : found->replicas;
}

std::string application_plan::unrest(const store& now) const {
  for (const auto* all : {&standing_, &passing_})
    for (const auto& m : *all) {
      const auto* o = now.find(m.kind, ns_, m.name);
      if (o == nullptr || o->meta.uid != m.uid || o->meta.deleted)
        return title_of(m.kind, m.name) + " is gone, though its creation was acknowledged";
      if (o->label(step_label) != std::to_string(m.step)
          || (m.replicas > 0 && o->workload().replicas != m.replicas))
        return o->title() + " lacks its change " + std::to_string(m.step)
               + ", which was acknowledged";
    }
  for (const auto& m : removed_)
    if (const auto* o = now.find(m.kind, ns_, m.name); o != nullptr && o->meta.uid == m.uid)
      return o->title() + " is still there, though its deletion was acknowledged";
  return {};
}

} // namespace troupe::chaos::objects
