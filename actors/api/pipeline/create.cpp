// POST of a collection.
#include "actors/api/pipeline/create.hpp"

#include "actors/api/pipeline/access.hpp"
#include "actors/api/pipeline/body.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "actors/api/pipeline/managed_fields.hpp"
#include "actors/api/pipeline/odd.hpp"
#include "actors/api/pipeline/signing_requests.hpp"
#include "actors/api/pipeline/size.hpp"
#include "actors/api/rules/checks.hpp"
#include "actors/api/rules/rules.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

constexpr int most_name_attempts = 8;

/// A name of the client's or one made from generateName, free in this view.
result<std::string> choose_name(context& c, json& tree) {
  auto& meta = tree["metadata"];
  auto name = meta.value("name", "");
  auto base = meta.value("generateName", "");
  if (!name.empty())
    return name;
  if (base.empty()) {
    rules::field_errors errors;
    errors.required(rules::field_path{"metadata.name"}, "name or generateName is required");
    return rules::invalid(c.of, {}, errors);
  }
  for (int i = 0; i < most_name_attempts; ++i) {
    name = make_name(base, c.env.random);
    if (!c.view.get(c.key_in(c.request.ns, name)))
      break;
  }
  meta["name"] = name;
  return name;
}

/// A pod that waits for its gates says so from the start.
void note_gates(const context& c, json& tree) {
  if (!c.of.group.empty() || c.of.plural != "pods"
      || rules::member(rules::member(tree, "spec"), "schedulingGates").empty())
    return;
  set_condition(tree,
                {{"type", "PodScheduled"},
                 {"status", "False"},
                 {"reason", "SchedulingGated"},
                 {"message", "Scheduling is blocked due to non-empty scheduling gates"}},
                c.env.now);
}

/// An APIService that names no other server is available from the start.
void note_local(const context& c, json& tree) {
  if (c.of.group != "apiregistration.k8s.io" || rules::member(tree, "spec").contains("service"))
    return;
  set_condition(tree,
                {{"type", "Available"},
                 {"status", "True"},
                 {"reason", "Local"},
                 {"message", "Local APIServices are always available"}},
                c.env.now);
}

/// What only the server may say about a new object.
void set_system_fields(context& c, json& tree) {
  auto& meta = tree["metadata"];
  for (const char* key : {"resourceVersion", "selfLink", "managedFields", "deletionTimestamp",
                          "deletionGracePeriodSeconds", "generation"})
    meta.erase(key);
  meta["uid"] = make_uid(c.env.random);
  meta["creationTimestamp"] = api::format_time(c.env.now);
  if (counts_generation(c.of))
    meta["generation"] = 1;
  if (c.of.status_separate && c.of.plural != "nodes") // a kubelet registers with its status
    tree.erase("status");
  if (is_definition(c))
    note_stored_version(tree);
  if (c.of.group.empty() && c.of.plural == "namespaces") {
    auto& finalizers = tree["spec"]["finalizers"];
    if (std::find(finalizers.begin(), finalizers.end(), json("kubernetes")) == finalizers.end())
      finalizers.push_back("kubernetes");
    tree["status"] = {{"phase", "Active"}};
  }
  if (is_signing_request(c.of))
    stamp_requester(c, tree);
  note_gates(c, tree);
  note_local(c, tree);
}

} // namespace

result<void> may_create(const context& c) {
  auto asked = c.request;
  asked.verb = api::verb::create;
  asked.body.clear();
  return authz::authorize(asked, c.view, *policy_of(c.env, c.view));
}

result<void> check_no_uid(const context& c, const json& tree) {
  auto uid = rules::text_of(rules::member(tree, "metadata"), "uid");
  if (uid.empty())
    return {};
  return conflict(c, c.request.name,
                  "uid mismatch: the provided object specified uid " + uid
                    + ", and no existing object was found");
}

result<step> create_object(context& c) {
  OR_RETURN(auto tree, decode_body(c, c.of));
  CHECK_RETURN(match_path(c, tree));
  return create_from(c, std::move(tree), std::nullopt);
}

result<step> create_from(context& c, json tree, std::optional<apply::managers> owners) {
  c.object_name = tree["metadata"].value("name", "");
  CHECK_RETURN(may_begin(c));
  object_write w{.code = 201};
  auto sent = take_owners(tree);
  auto version = rules::text_of(tree["metadata"], "resourceVersion");
  set_system_fields(c, tree);
  OR_RETURN(auto name, choose_name(c, tree));
  c.object_name = name;
  auto key = c.key_in(c.request.ns, name);
  w.what.when.push_back({.what = store::predicate::test::absent, .key = key, .at = {}});
  w.what.then.push_back({.what = store::operation::kind::put, .key = key, .value = {}});
  CHECK_RETURN(require_namespace(c, w.what));
  CHECK_RETURN(check_part_count(c, tree, nullptr));
  fill_in(c, tree);
  w.owners = owners ? apply::to_text(*owners) : record_change(c, sent, {}, nullptr, tree);
  CHECK_RETURN(mutate(c, admission::operation::create, tree, nullptr, w.what));
  if (c.adopted) { // it may have another name now
    OR_RETURN(name, choose_name(c, tree));
    c.object_name = name;
    key = w.what.when.front().key = w.what.then.front().key = c.key_in(c.request.ns, name);
    if (is_signing_request(c.of))
      stamp_requester(c, tree);
    note_gates(c, tree);
  }
  CHECK_RETURN(validate(c, tree, nullptr));
  if (!version.empty() && version != "0" && !c.request.options.dry_run)
    return bad_request("resourceVersion should not be set on objects to be created");
  warn_of_odd(c, tree, nullptr);
  if (c.view.get(key))
    return failure{.reason = reason::already_exists,
                   .message = subject(c.of, name) + " already exists"};
  CHECK_RETURN(allocate(c, &tree, nullptr, w.what));
  CHECK_RETURN(validate_admission(c, admission::operation::create, &tree, nullptr, w.what));
  OR_RETURN(w.what.then.front().value, bounded_bytes(c, tree, w.owners, nullptr));
  w.tree = std::move(tree);
  return finish(c, std::move(w));
}

} // namespace troupe::pipeline
