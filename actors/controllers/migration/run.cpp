#include "actors/controllers/migration/run.hpp"

#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::migration {
namespace {

using nlohmann::json;

constexpr std::size_t page_size = 500;
constexpr std::size_t writes_at_once = 16;
constexpr int most_setbacks = 120;

json part_of(std::string_view body, api::path where) {
  return json::parse(api::peek_raw(body, where).value_or("null"));
}

bool is_passing(const api::response& a) {
  return a.code >= 500 || a.code == 409 || a.code == 410 || a.code == 429;
}

api::request patch_of(api::request to, const char* subresource, const json& body) {
  to.verb = api::verb::patch;
  to.subresource = subresource;
  to.patch = body.is_array() ? api::patch_type::json : api::patch_type::merge;
  to.body = body.dump();
  return to;
}

} // namespace

bool is_open(const api::object& migration) {
  const auto all = part_of(*migration.body, {"status", "conditions"});
  return std::none_of(all.begin(), all.end(), [](const json& c) {
    auto type = c.value("type", "");
    return c.value("status", "") == "True" && (type == "Succeeded" || type == "Failed");
  });
}

run::run(const api::object& migration, const schema::catalog& built_in) : meta_(migration.meta) {
  objects_.group = api::peek_text(*migration.body, {"spec", "resource", "group"});
  objects_.resource = api::peek_text(*migration.body, {"spec", "resource", "resource"});
  for (const auto* r : built_in.resources())
    if (r->group == objects_.group && r->plural == objects_.resource) {
      objects_.version = r->version;
      at_ = stage::announce;
      return;
    }
  definition_ = {.group = "apiextensions.k8s.io",
                 .version = "v1",
                 .resource = "customresourcedefinitions",
                 .name = objects_.resource + "." + objects_.group};
}

api::request run::status(instant now) const {
  json body;
  auto say = [&](const char* type, bool holds, const std::string& why) {
    body["status"]["conditions"].push_back({{"type", type},
                                            {"status", holds ? "True" : "False"},
                                            {"reason", "StorageVersionMigration" + why},
                                            {"message", failure_},
                                            {"lastTransitionTime", api::format_time(now)}});
  };
  say("Running", at_ == stage::announce, "InProgress");
  if (const auto* end = failure_.empty() ? "Succeeded" : "Failed"; at_ == stage::report)
    say(end, true, end);
  if (!listed_at_.empty())
    body["status"]["resourceVersion"] = listed_at_;
  body["metadata"]["uid"] = meta_.uid;
  return patch_of({.group = "storagemigration.k8s.io",
                   .version = "v1beta1",
                   .resource = "storageversionmigrations",
                   .name = meta_.name},
                  "status", body);
}

std::vector<api::request> run::next(instant now) const {
  std::vector<api::request> out;
  auto one = objects_;
  switch (at_) {
  case stage::define: return {definition_};
  case stage::announce:
  case stage::report: return {status(now)};
  case stage::list:
    one.verb = api::verb::list;
    one.options.limit = page_size;
    one.options.next = more_;
    one.answer.transform = api::wanted::transform::partial_metadata_list;
    return {one};
  case stage::rewrite:
    for (std::size_t i = 0; i < std::min(page_.size(), writes_at_once); ++i) {
      std::tie(one.ns, one.name) = page_[i];
      out.push_back(patch_of(one, "", json::object()));
    }
    break;
  case stage::prune: // unless another version was the stored one meanwhile
    return {patch_of(
      definition_, "status",
      {{{"op", "test"}, {"path", "/metadata/generation"}, {"value", json::parse(generation_)}},
       {{"op", "add"},
        {"path", "/status/storedVersions"},
        {"value", json::array({storage_version_})}}})};
  case stage::over: break;
  }
  return out;
}

void run::take_definition(std::string_view body) {
  generation_ = api::peek_raw(body, {"metadata", "generation"}).value_or("1");
  for (const auto& v : part_of(body, {"spec", "versions"})) {
    auto stored = v.value("storage", false);
    if (stored)
      storage_version_ = v.value("name", "");
    if (v.value("served", false) && (stored || objects_.version.empty()))
      objects_.version = v.value("name", "");
  }
  at_ = stage::announce;
}

void run::take_page(std::string_view body) {
  for (const auto& item : part_of(body, {"items"}))
    page_.emplace_back(item["metadata"].value("namespace", ""), item["metadata"].value("name", ""));
  more_ = api::peek_text(body, {"metadata", "continue"});
  listed_at_ = api::peek_text(body, {"metadata", "resourceVersion"});
  at_ = after_rewrites();
}

run::stage run::after_rewrites() const {
  if (!page_.empty())
    return stage::rewrite;
  if (!more_.empty())
    return stage::list;
  return definition_.name.empty() || skipped_ > 0 ? stage::report : stage::prune;
}

void run::fail(std::string why) {
  failure_ = at_ == stage::prune ? "the definition was changed meanwhile: " + why : std::move(why);
  at_ = stage::report;
}

/// An object that cannot be stored anew is passed over; the migration fails when the others are
/// done.
bool run::hear_rewrites(const std::vector<api::response>& answers) {
  if (std::ranges::none_of(answers, is_passing))
    setbacks_ = 0;
  else if (++setbacks_ < most_setbacks)
    return false;
  for (const auto& a : answers) {
    if (const auto& [ns, name] = page_.front(); a.code >= 300 && a.code != 404 && skipped_++ == 0)
      first_skipped_ =
        (ns.empty() ? "" : ns + "/") + name + ": " + api::peek_text(*a.body, {"message"});
    page_.pop_front();
  }
  if (skipped_ > 0)
    failure_ = std::to_string(skipped_) + " of the objects could not be stored anew, first "
               + first_skipped_;
  at_ = after_rewrites();
  return true;
}

bool run::hear(const std::vector<api::response>& answers) {
  if (at_ == stage::rewrite)
    return hear_rewrites(answers);
  for (const auto& a : answers) {
    if (a.code < 300)
      continue;
    if (a.code == 410 && at_ == stage::list) // it names where to go on in the latest state
      more_ = api::peek_text(*a.body, {"metadata", "continue"});
    if (at_ == stage::report || (is_passing(a) && ++setbacks_ < most_setbacks))
      return false;
    fail(api::peek_text(*a.body, {"message"}));
    return true;
  }
  setbacks_ = 0;
  switch (at_) {
  case stage::define: take_definition(*answers.front().body); break;
  case stage::announce: at_ = stage::list; break;
  case stage::list: take_page(*answers.front().body); break;
  case stage::rewrite: break;
  case stage::prune: at_ = stage::report; break;
  case stage::report:
  case stage::over: at_ = stage::over; break;
  }
  return true;
}

} // namespace troupe::migration
