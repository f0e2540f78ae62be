#include "actors/api/webhooks/hook.hpp"

#include "actors/api/matching/request.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/schema/conversion.hpp"

#include <algorithm>

namespace troupe::webhooks {

using rules::member;
using rules::text_of;

namespace {

bool only_allows(const json& response) {
  return member(response, "allowed") == true
         && response.size() == 1 + response.count("uid") + response.count("status");
}

} // namespace

std::vector<hook> read_hooks(const json& configuration) {
  auto kind = text_of(configuration, "kind");
  auto name = text_of(member(configuration, "metadata"), "name");
  auto id_start = kind + "/" + name + "/";
  std::vector<hook> out;
  for (const auto& one : member(configuration, "webhooks")) {
    auto seconds = rules::number_of(one, "timeoutSeconds").value_or(10);
    out.push_back(
      {.configuration = name,
       .name = text_of(one, "name"),
       .id = id_start + std::to_string(out.size()),
       .about = matching::read_criteria(one),
       .conditions = expressions::match_conditions{member(one, "matchConditions")},
       .server = std::make_shared<const json>(member(one, "clientConfig")),
       .review_version = schema::review_version_of(member(one, "admissionReviewVersions")),
       .within = std::chrono::seconds{std::clamp<std::int64_t>(seconds, 1, 30)},
       .mutates = kind.starts_with("Mutating"),
       .fails_open = member(one, "failurePolicy") == "Ignore",
       .reinvoked = member(one, "reinvocationPolicy") == "IfNeeded",
       .side_effects = !text_of(one, "sideEffects").starts_with("None")});
  }
  return out;
}

std::vector<hook> unreadable_hooks(const json& remains, const std::string& name,
                                   const std::string& trouble) {
  const json one_unknown(1, json{});
  const auto& all = member(remains, "webhooks");
  std::vector<hook> out;
  for (const auto& one : all.is_array() ? all : one_unknown)
    out.push_back({.configuration = name,
                   .name = text_of(one, "name"),
                   .id = {},
                   .about = matching::widest_criteria(one),
                   .server = nullptr,
                   .review_version = {},
                   .mutates = text_of(remains, "kind").starts_with("Mutating"),
                   .fails_open = member(one, "failurePolicy") == "Ignore",
                   .unreadable = trouble});
  return out;
}

result<pipeline::question> question_for(const hook& h, const pipeline::admission& a,
                                        const schema::resource& as) {
  auto request = matching::request_of(a, as);
  if (h.side_effects && request["dryRun"] == true)
    return failure{.reason = reason::bad_request,
                   .message = "admission webhook \"" + h.name + "\" does not support dry run"};
  request["object"] = matching::shown(a, a.object, as);
  request["oldObject"] = matching::shown(a, a.old, as);
  return pipeline::question{.whom = a.again ? h.id + " again" : h.id,
                            .server = h.server,
                            .within = h.within,
                            .api_version = "admission.k8s.io/" + h.review_version,
                            .kind = "AdmissionReview",
                            .request = request.dump(-1, ' ', false, json::error_handler_t::replace),
                            .changes_nothing = h.mutates ? nullptr : only_allows};
}

} // namespace troupe::webhooks
