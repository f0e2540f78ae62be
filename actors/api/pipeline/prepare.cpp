// The entry: finds the resource, checks that it may be asked so, and hands over to the verb.
#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/body.hpp"
#include "actors/api/pipeline/calls.hpp"
#include "actors/api/pipeline/context.hpp"
#include "actors/api/pipeline/dry_run.hpp"
#include "actors/api/pipeline/event_sweep.hpp"
#include "actors/api/pipeline/kinds.hpp"
#include "actors/api/pipeline/list.hpp"
#include "actors/api/pipeline/proxied.hpp"
#include "actors/api/pipeline/strategy.hpp"
#include "actors/api/pipeline/virtual_kinds.hpp"
#include "config/versions/versions.hpp"

#include <nlohmann/json.hpp>

namespace troupe::pipeline {
namespace {

using api::verb;

failure no_such_path() {
  return {.reason = reason::not_found,
          .message = "the server could not find the requested resource"};
}
failure no_such_method() {
  return {.reason = reason::method_not_allowed,
          .message = "the server does not allow this method on the requested resource"};
}

std::uint16_t bit_of(verb v) {
  switch (v) {
  case verb::get: return schema::verb_get;
  case verb::list: return schema::verb_list;
  case verb::watch: return schema::verb_watch;
  case verb::create: return schema::verb_create;
  case verb::update: return schema::verb_update;
  case verb::patch: return schema::verb_patch;
  case verb::remove: return schema::verb_delete;
  case verb::remove_collection: return schema::verb_deletecollection;
  case verb::document: return 0;
  }
  return 0;
}

/// Subresources that are about the stored object itself.
bool of_object(std::string_view sub) {
  return sub == "status" || sub == "finalize" || sub == "approval" || sub == "ephemeralcontainers"
         || sub == "resize";
}

result<step> dispatch_subresource(context& c) {
  auto name = c.sub->name;
  if (name == "scale")
    return scale_object(c);
  if (name == "proxy")
    return locate_proxied(c);
  if (!of_object(name))
    return no_such_method();
  switch (c.request.verb) {
  case verb::get: return get_object(c);
  case verb::update: return update_object(c);
  case verb::patch: return patch_object(c);
  default: return no_such_method();
  }
}

result<step> dispatch(context& c) {
  if (auto answer = virtual_kind(c))
    return answer(c);
  if (c.sub)
    return dispatch_subresource(c);
  switch (c.request.verb) {
  case verb::get: return get_object(c);
  case verb::list: return list_objects(c);
  case verb::watch: return plan_watch(c);
  case verb::create: return create_object(c);
  case verb::update: return update_object(c);
  case verb::patch: return patch_object(c);
  case verb::remove: return remove_object(c);
  case verb::remove_collection: return remove_collection(c);
  case verb::document: break;
  }
  return no_such_path();
}

bool writes(verb v) {
  return v != verb::get && v != verb::list && v != verb::watch && v != verb::document;
}

/// A failure as a response; Invalid names the kind, everything else the resource.
finished refused(const failure& why, const api::request& about, const schema::resource& of) {
  auto kind = why.reason == reason::invalid ? of.kind : std::string_view{};
  return {api::status_of(why, about, kind), writes(about.verb)};
}

/// A question such as a SelfSubjectAccessReview: nobody lists it.
bool is_only_made(const schema::resource& of) {
  return (of.verbs & (schema::verb_get | schema::verb_list)) == 0;
}

result<api::wanted> without_table(api::wanted as) {
  if (as.transform != api::wanted::transform::table)
    return as;
  if (!as.instead)
    return failure{.reason = reason::not_acceptable,
                   .message = "only the following media types are accepted: application/json, "
                              "application/yaml, application/vnd.kubernetes.protobuf"};
  as.as = *as.instead;
  as.transform = {};
  return as;
}

result<step> run(const api::request& r, const store::view& view, const environment& env) {
  const auto* of = env.catalog->find(r.group, r.version, r.resource);
  if (!of || (!of->namespaced && !r.ns.empty()))
    return no_such_path();
  const auto* sub = r.subresource.empty() ? nullptr : of->find(r.subresource);
  if (!r.subresource.empty() && !sub)
    return no_such_path();
  if (is_event_sweep(r, env))
    return sweep_events(r, view, env);
  auto everywhere = of->namespaced && r.ns.empty() && r.verb == verb::remove_collection;
  if (((sub ? sub->verbs : of->verbs) & bit_of(r.verb)) == 0 || everywhere)
    return no_such_method();
  if (of->namespaced && r.ns.empty() && (!r.name.empty() || r.verb == verb::create))
    return bad_request("an empty namespace may not be set when a resource name is provided");
  if (r.name.find('/') != r.name.npos || r.ns.find('/') != r.ns.npos)
    return bad_request("a name in the path may not contain '/'");
  if (!sub || sub->kind == of->kind) {
    OR_RETURN(auto form, form_of(*of->of, r.answer, r.verb == verb::watch));
    if (!sub && is_only_made(*of)) {
      OR_RETURN(form, without_table(form));
    }
    if (form.as != r.answer.as || form.transform != r.answer.transform) {
      auto other = r;
      other.answer = form;
      return run(other, view, env);
    }
  }
  if (r.fence && !env.leader_scope)
    return failure{.reason = reason::forbidden,
                   .message = "a fence may be set by the leader scope of this master only"};
  const auto& stored = versions::stored_as(*env.catalog, *of);
  auto context_of = [&](const api::request& what) {
    return context{
      .request = what, .view = view, .env = env, .of = *of, .stored = stored, .sub = sub};
  };
  const auto whole = with_body_options(context_of(r));
  if (!whole)
    return step{refused(whole.error(), r, *of)};
  auto c = context_of(*whole ? **whole : r); // from here on, options are in one place
  if (of->custom)
    if (auto definition = view.get(definition_key(of->custom->definition)))
      c.definition = definition->modified;
  if (!of->warning.empty())
    c.warnings.emplace_back(of->warning);
  if (!sub && (r.verb == verb::create || r.verb == verb::update || r.verb == verb::patch))
    if (auto why = no_effect_yet(*of); !why.empty())
      c.warnings.push_back(std::move(why));
  auto out = dispatch(c);
  if (out && c.request.options.dry_run)
    out = as_dry_run(std::move(*out));
  if (c.request.options.dry_run) // a delete's body says so, and most records have no body
    c.notes.emplace_back("troupe.io/dry-run", "true");
  if (r.trail)
    r.trail->notes = std::move(c.notes);
  if (!out) {
    api::request about;
    about.verb = r.verb;
    about.group = r.group;
    about.resource = r.resource;
    about.name = c.object_name;
    if (!c.missing_ns.empty()) {
      about.group.clear();
      about.resource = "namespaces";
      about.name = c.missing_ns;
    }
    auto answer = refused(out.error(), about, *of);
    answer.expected = c.expected;
    if (c.refusal) {
      answer.response = std::move(*c.refusal);
      answer.response.warnings = c.warnings;
    }
    return step{std::move(answer)};
  }
  if (c.warnings.empty())
    return out;
  if (auto* done = std::get_if<finished>(&*out); done && done->response.warnings.empty())
    done->response.warnings = c.warnings;
  return out;
}

} // namespace

step prepare(const api::request& r, const store::view& view, const environment& env) {
  if (!env.calls) {
    outcalls none;
    auto with_calls = env;
    with_calls.calls = &none;
    return prepare(r, view, with_calls);
  }
  if (auto confirmed = env.calls->take_confirmed())
    return std::move(*confirmed);
  env.calls->begin_run();
  auto out = [&]() -> result<step> {
    try {
      return run(r, view, env);
    } catch (const json::exception&) {
      if (!env.calls->waits() && !env.calls->failed())
        throw; // every body's shape was checked: a fault of ours, which the caller logs
      return unanswered(); // the run went on without a webhook's answer, and is void
    }
  }();
  if (env.calls->waits()) {
    if (out && env.calls->hopes())
      env.calls->put_by(std::move(*out));
    return need_calls{};
  }
  if (const auto& why = env.calls->failed())
    out = *why;
  if (out)
    return std::move(*out);
  return finished{api::status_of(out.error(), r), writes(r.verb)};
}

api::response exhausted(const api::request& r) {
  auto name = r.resource + (r.group.empty() ? "" : "." + r.group) + " \"" + r.name + "\"";
  return api::status_of({.reason = reason::conflict,
                         .message = "Operation cannot be fulfilled on " + name
                                    + ": it changed at every attempt; please try again"},
                        r);
}

api::response expired(const api::request& r) {
  auto token = parse_token(r.options.next);
  if (r.verb == api::verb::list && token) {
    auto out =
      api::status_of({.reason = reason::expired,
                      .message = "The provided continue parameter is too old to display a "
                                 "consistent list result. Start again without it, or go on with "
                                 "the one in this answer for an inconsistent list: of the latest "
                                 "state, whatever was read before."},
                     r);
    token->at = {};
    auto tree = nlohmann::ordered_json::parse(*out.body);
    tree["metadata"]["continue"] = to_text(*token);
    out.body = share(tree.dump());
    return out;
  }
  if (r.verb == api::verb::list)
    return api::status_of({.reason = reason::expired,
                           .message = "The resourceVersion for the provided list is too old."},
                          r);
  auto version = r.options.version ? to_string(*r.options.version) : std::string{"unset"};
  return api::status_of(
    {.reason = reason::expired, .message = "too old resource version: " + version}, r);
}

api::response too_new(const api::request& r, revision wanted, revision have) {
  failure why{.reason = reason::timeout,
              .message = "Too large resource version: " + to_string(wanted)
                         + ", current: " + to_string(have),
              .retry_after_seconds = 1};
  why.causes.push_back(
    {.field = {}, .type = "ResourceVersionTooLarge", .message = "Too large resource version"});
  return api::status_of(why, r);
}

} // namespace troupe::pipeline
