#include "actors/controllers/workload/parent.hpp"

#include "actors/controllers/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::workload {

using nlohmann::json;

api::owner parent::reference() const {
  return control::controlled_by(meta_, kind_.api_version(), kind_.name);
}

void parent::emit(control::emit::kind what, std::string why, std::string message) {
  order(control::emit{.about = control::at(kind_.of, meta_),
                      .api_version = kind_.api_version(),
                      .object_kind = kind_.name,
                      .what = what,
                      .reason = std::move(why),
                      .message = std::move(message)});
}

void parent::say(std::string why, std::string message) {
  emit(control::emit::kind::normal, std::move(why), std::move(message));
}

void parent::warn(std::string why, std::string message) {
  emit(control::emit::kind::warning, std::move(why), std::move(message));
}

void parent::warn_of_trouble(std::string why, const std::string& intro) {
  if (trouble_ && !std::exchange(warned_, true))
    warn(std::move(why), intro + trouble_->message);
}

void parent::wake_after(duration wait) {
  wake_ = std::clamp<duration>(wait, 1ms, wake_.value_or(1min));
}

void parent::patch_status(std::string body) {
  // After its own first patch the object has a version that the plan cannot know.
  auto target = std::exchange(confirmed_, true) ? control::at(kind_.of, meta_)
                                                : control::exactly(kind_.of, meta_);
  order(control::patch{.at = std::move(target), .body = std::move(body), .subresource = "status"});
}

void parent::confirm() {
  if (!confirmed_)
    patch_status("{}");
}

void parent::report(const std::string& before, const json& changes) {
  auto was = before.empty() ? json::object() : json::parse(before);
  auto is = was;
  is.merge_patch(changes);
  if (is != was)
    patch_status(json{{"status", changes}}.dump());
}

json parent::child(const kind& what, const json& from, const std::string& name) const {
  json out{{"apiVersion", what.api_version()}, {"kind", what.name}};
  auto& metadata = out["metadata"];
  metadata = {{"name", name},
              {"namespace", meta_.ns},
              {"ownerReferences", control::owners_json({reference()})}};
  if (auto given = from.find("metadata"); given != from.end())
    for (const auto* field : {"labels", "annotations", "finalizers"})
      if (given->contains(field))
        metadata[field] = given->at(field);
  if (from.contains("spec"))
    out["spec"] = from["spec"];
  return out;
}

void parent::create(const kind& what, const json& object) {
  confirm();
  order(control::create{.of = what.of,
                        .ns = meta_.ns,
                        .name = object["metadata"].value("name", ""),
                        .body = object.dump()});
}

void parent::create_pod(const json& pod) {
  warn_of_trouble("FailedCreate", "Error creating: ");
  create(pods, pod);
  say("SuccessfulCreate", "Created pod: " + pod["metadata"].value("name", ""));
}

void parent::delete_pod(const api::metadata& pod) {
  warn_of_trouble("FailedDelete", "Error deleting: ");
  confirm();
  order(control::remove{.at = control::at(pods.of, pod)});
  say("SuccessfulDelete", "Deleted pod: " + pod.name);
}

bool parent::keeps(const kind& what, const api::metadata& who, control::tie how) {
  if (how == control::tie::adopt) {
    confirm(); // it may be an orphan because this very owner is being deleted
    order(control::adopt(what.of, who, reference()));
  } else if (how == control::tie::release) {
    order(control::release(what.of, who, meta_.uid));
  }
  return how == control::tie::mine;
}

control::actions parent::done() {
  if (wake_)
    order(control::again{*wake_});
  return std::move(orders_);
}

std::string_view entry(const api::string_map& in, std::string_view key) {
  auto found = in.find(key);
  return found == in.end() ? std::string_view{} : std::string_view{found->second};
}

duration span_of(std::int64_t seconds) {
  return std::min<std::chrono::seconds>(std::chrono::seconds{seconds}, 100 * 365 * 24h);
}

bool available(const views::pod& pod, std::int64_t seconds, instant now, parent& by) {
  if (pod.available(seconds, now))
    return true;
  if (auto since = pod.ready_since())
    by.wake_after(*since + span_of(seconds) - now);
  return false;
}

} // namespace troupe::workload
