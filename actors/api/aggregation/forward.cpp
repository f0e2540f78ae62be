#include "actors/api/aggregation/forward.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/codec/json.hpp"

#include <algorithm>

namespace troupe::aggregation {
namespace {

std::string target_of(const api::request& what) {
  if (!what.path.empty())
    return what.path;
  auto out = "/apis/" + what.group + "/" + what.version + (what.ns.empty() ? "" : "/namespaces");
  for (const auto* part : {&what.ns, &what.resource, &what.name, &what.subresource})
    if (!part->empty())
      out += "/" + http::percent_encoded(*part);
  char mark = '?';
  auto option = [&](const char* name, const std::string& value) {
    if (!value.empty())
      out += std::exchange(mark, '&') + (name + ("=" + http::percent_encoded(value)));
  };
  const auto& with = what.options;
  auto watches = what.verb == api::verb::watch;
  option("dryRun", with.dry_run ? "All" : "");
  option("labelSelector", with.label_selector);
  option("limit", with.limit > 0 ? std::to_string(with.limit) : "");
  option(watches ? "resourceVersion" : "continue", with.next);
  return watches ? out + mark + "watch=true&allowWatchBookmarks=true&timeoutSeconds=5" : out;
}

/// Version 0 stands for one that is no number: it is no precondition, here and in a patch.
std::string delete_options(const api::options& with) {
  nlohmann::json out{{"apiVersion", "v1"}, {"kind", "DeleteOptions"}};
  out["propagationPolicy"] = with.propagate == api::propagation::foreground ? "Foreground"
                             : with.propagate == api::propagation::orphan   ? "Orphan"
                                                                            : "Background";
  if (with.dry_run) // beside a body, Kubernetes' servers do not read the query
    out["dryRun"].push_back("All");
  if (!with.precondition_uid.empty())
    out["preconditions"]["uid"] = with.precondition_uid;
  if (auto version = with.precondition_version.value_or(revision{}); version != revision{})
    out["preconditions"]["resourceVersion"] = to_string(version);
  return out.dump();
}

result<std::string> patch_body(const std::string& body) {
  OR_RETURN(auto tree, codec::read_json(body));
  if (rules::text_of(rules::member(tree, "metadata"), "resourceVersion") == "0")
    tree["metadata"].erase("resourceVersion");
  return tree.dump();
}

void accept_metadata(http::fields& in, const std::string& kind) {
  in.remove("Accept");
  in.add("Accept", "application/json;as=" + kind + ";g=meta.k8s.io;v=v1,application/json");
}

} // namespace

result<void> speak_for(http::fields& to, const api::user& who, const http::proxy_headers& by) {
  bool fit = true;
  auto add = [&](const std::vector<std::string>& names, const std::string& suffix,
                 const std::string& value) {
    fit = fit && !value.starts_with(' ') && !value.ends_with(' ')
          && std::ranges::none_of(value, [](unsigned char c) { return c < ' ' || c == 0x7f; });
    if (fit && !names.empty())
      to.add(names.front() + suffix, value);
  };
  add(by.user, "", who.name);
  if (!who.uid.empty())
    add({"X-Remote-Uid"}, "", who.uid);
  for (const auto& group : who.groups)
    add(by.groups, "", group);
  for (const auto& one : who.extra)
    for (const auto& value : one.second)
      add(by.extra, http::percent_encoded(one.first), value);
  if (fit)
    return {};
  return failure{.reason = reason::bad_request,
                 .message = "the user cannot be named to an aggregated API: its name or a group "
                            "has control characters, or blanks at an end"};
}

result<http::request> read_for(const api::user& who, std::string target,
                               const http::proxy_headers& by) {
  if (std::ranges::any_of(target, [](unsigned char c) { return c <= ' '; }))
    return failure{.reason = reason::bad_request, .message = "the path is not percent-encoded"};
  http::request out{.target = std::move(target), .fields = {{"Accept", "application/json"}}};
  CHECK_RETURN(speak_for(out.fields, who, by));
  return out;
}

result<http::request> request_for(const api::request& what, const http::proxy_headers& by) {
  using api::verb;
  OR_RETURN(auto out, read_for(what.from, target_of(what), by));
  if (what.answer.transform == api::wanted::transform::partial_metadata)
    accept_metadata(out.fields, "PartialObjectMetadata");
  if (what.answer.transform == api::wanted::transform::partial_metadata_list)
    accept_metadata(out.fields, "PartialObjectMetadataList");
  if (what.verb == verb::remove || what.verb == verb::remove_collection) {
    out.method = "DELETE";
    out.fields.add("Content-Type", "application/json");
    out.body = delete_options(what.options);
  } else if (what.verb == verb::patch && what.patch == api::patch_type::merge) {
    out.method = "PATCH";
    out.fields.add("Content-Type", "application/merge-patch+json");
    OR_RETURN(out.body, patch_body(what.body));
  } else if (what.verb == verb::patch || what.verb == verb::create || what.verb == verb::update) {
    return failure{.reason = reason::method_not_allowed, .message = "it is not served on this way"};
  }
  return out;
}

api::response answer_from(const http::response& said, const api::request& asked) {
  auto refusal = [](const std::string& why) {
    return api::status_of({.reason = reason::unavailable, .message = "its server answered " + why},
                          {});
  };
  if (said.code / 100 != 2 && said.code < 400)
    return refusal("with HTTP code " + std::to_string(said.code));
  if (said.code >= 400 || asked.verb != api::verb::get
      || asked.answer.transform != api::wanted::transform::partial_metadata)
    return {.code = said.code, .body = said.body};
  auto tree = codec::read_json(*said.body);
  if (!tree || rules::text_of(rules::member(*tree, "metadata"), "uid").empty())
    return refusal("with no object");
  return {.body = share(nlohmann::json{{"metadata", (*tree)["metadata"]}}.dump())};
}

failure not_available(const group_version& of, const std::string& why) {
  return {.reason = reason::unavailable,
          .message = "the server is currently unable to handle the request: APIService "
                     + of.version + "." + of.group + " is not available: " + why};
}

} // namespace troupe::aggregation
