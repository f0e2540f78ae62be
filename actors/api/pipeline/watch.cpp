#include "actors/api/pipeline/watch.hpp"

#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/candidates.hpp"
#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "actors/api/pipeline/list.hpp"
#include "actors/api/pipeline/parsed.hpp"
#include "config/codec/protobuf.hpp"
#include "config/schema/sharing.hpp"

#include <nlohmann/json.hpp>

#include <cstring>

namespace troupe::pipeline {
namespace {

using kind = api::event::kind;

constexpr std::string_view initial_end_annotation = R"({"k8s.io/initial-events-end":"true"})";

std::string_view name_of(kind k) {
  switch (k) {
  case kind::added: return "ADDED";
  case kind::modified: return "MODIFIED";
  case kind::deleted: return "DELETED";
  case kind::bookmark: return "BOOKMARK";
  case kind::error: return "ERROR";
  }
  return "ERROR";
}

/// What was written under a later schema than that of the watch is right as it is.
bool is_outdated(const watch_plan& plan, const api::object& o) {
  return plan.of->custom && !plan.of->custom->first_schema && o.meta.version < plan.definition;
}

bool selects(const watch_plan& plan, const api::object& o) {
  if (!plan.labels.matches(o.meta.labels))
    return false;
  if (plan.fields.everything())
    return true;
  return plan.fields.matches(*in_version(o.body, *plan.of, is_outdated(plan, o)), plan.of->group,
                             plan.of->plural, own_fields(*plan.of));
}

/// The same of an object whose node is known: a kubelet's watch then reads no body.
bool selects(const watch_plan& plan, const api::object& o, const std::string& node) {
  if (plan.node.empty() || plan.fields.all.size() != 1)
    return selects(plan, o);
  return plan.node == node && plan.labels.matches(o.meta.labels);
}

/// The node that a watch of pods is held to, if its name stands in JSON as it is.
std::string node_selected(const watch_plan& plan) {
  const auto* node = plan.fields.required("spec.nodeName");
  auto plain =
    node && node->find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") == node->npos;
  return plain && plan.of->group.empty() && plan.of->plural == "pods" ? *node : std::string{};
}

/// False: it is not selected. Much faster than reading it.
bool may_be_on_node(const watch_plan& plan, std::string_view body) {
  return memmem(body.data(), body.size(), plan.node.data(), plan.node.size()) != nullptr;
}

api::object_ptr at_version(const api::object_ptr& o, revision version) {
  if (o->meta.version == version)
    return o;
  auto copy = std::make_shared<api::object>(*o);
  copy->meta.version = version;
  return copy;
}

/// The body of a bookmark: the kind and its version, nothing else.
std::string bookmark_body(const watch_plan& plan, const api::object& o) {
  std::string out = "{\"apiVersion\":\"" + plan.of->api_version() + "\",\"kind\":\"";
  out.append(plan.of->kind).append("\",\"metadata\":{");
  if (!o.meta.annotations.empty())
    out.append("\"annotations\":").append(initial_end_annotation);
  return out.append("}}");
}

form form_of(const watch_plan& plan, instant now) {
  return {plan.held, plan.of, plan.of->of, plan.answer, now};
}

std::string framed(const watch_plan& plan, std::string_view type, std::string_view object) {
  auto enveloped = object.substr(0, codec::protobuf_magic.size()) == codec::protobuf_magic;
  if (plan.answer.as == api::media::protobuf && enveloped)
    return codec::protobuf_watch_frame(type, object);
  std::string out;
  out.reserve(object.size() + 40);
  out.append("{\"type\":\"").append(type).append("\",\"object\":").append(object).append("}\n");
  return out;
}

} // namespace

result<seen_change> see(const store::change& c) { return see(c, parsed_objects{}); }

result<seen_change> see(const store::change& c, const parsed_objects& objects) {
  seen_change out{.at = c.at, .key = std::string{c.key()}, .now = {}, .before = {}, .last = c.last};
  if (c.now) {
    OR_RETURN(auto now, objects.of(c.now));
    out.now = {now, &now->object};
    out.now_under = now->under;
    out.now_on = now->node;
  }
  if (c.before) {
    OR_RETURN(auto before, objects.of(c.before));
    out.before = {before, &before->object};
    out.before_under = before->under;
    out.before_on = before->node;
  }
  return out;
}

std::optional<api::event> event_of(const seen_change& c, const watch_plan& plan) {
  if (!plan.node.empty() && plan.node != c.now_on && plan.node != c.before_on)
    return std::nullopt;
  if (c.at <= plan.start || !plan.wants(c.key))
    return std::nullopt;
  auto is = c.now && c.now_under <= plan.sight && selects(plan, *c.now, c.now_on);
  auto was = c.before && c.before_under <= plan.sight && selects(plan, *c.before, c.before_on);
  if (is)
    return api::event{.what = was ? kind::modified : kind::added, .of = c.now, .why = {}};
  if (!was)
    return std::nullopt;
  // what leaves the selection is shown as it last was in it, at the version of the change
  return api::event{.what = kind::deleted, .of = at_version(c.before, c.at), .why = {}};
}

bool initial_events(const store::view& view, const watch_plan& plan, std::string& from,
                    std::size_t most, const std::function<void(api::event)>& emit) {
  return initial_events(view, plan, parsed_objects{}, from, most, emit);
}

bool initial_events(const store::view& view, const watch_plan& plan, const parsed_objects& objects,
                    std::string& from, std::size_t most,
                    const std::function<void(api::event)>& emit) {
  std::size_t looked = 0;
  bool more = false;
  auto show = [&](const store::record_ptr& record) {
    if (looked++ == most) {
      from = record->key;
      more = true;
      return false;
    }
    if (!may_be_on_node(plan, record->value))
      return true;
    if (auto o = objects.of(record); o && selects(plan, (*o)->object) && (*o)->under <= plan.sight)
      emit({.what = kind::added, .of = {*o, &(*o)->object}, .why = {}});
    return true;
  };
  if (plan.initial && plan.single) {
    if (auto record = view.get(plan.prefix))
      show(record);
  } else if (plan.initial) {
    scan_candidates(view, *plan.of, required_of(*plan.of, plan.prefix, plan.labels, plan.fields),
                    {.prefix = plan.prefix, .from = from, .limit = 0}, show);
  }
  if (more || !plan.initial_end)
    return more;
  auto end = std::make_shared<api::object>();
  end->meta.version = view.at();
  end->meta.annotations.emplace("k8s.io/initial-events-end", "true");
  end->body = share("{}");
  emit({.what = kind::bookmark, .of = std::move(end), .why = {}});
  return false;
}

api::event bookmark(revision at) {
  auto o = std::make_shared<api::object>();
  o->meta.version = at;
  o->body = share("{}");
  return {.what = kind::bookmark, .of = std::move(o), .why = {}};
}

std::string encode_event(const api::event& e, const watch_plan& plan, instant now, bool headers) {
  auto type = name_of(e.what);
  if (e.what == kind::error || !e.of) {
    auto status = api::status_of(e.why, {});
    if (plan.held)
      status = document_in(*plan.held, plan.answer, std::move(status));
    return framed(plan, type, *status.body);
  }
  auto shown = form_of(plan, now);
  if (e.what == kind::bookmark)
    return framed(plan, type,
                  encode_object(shown, bookmark_body(plan, *e.of), e.of->meta.version, headers));
  return framed(plan, type,
                encode_object(shown,
                              *in_version(e.of->body, version_for(shown), is_outdated(plan, *e.of)),
                              e.of->meta.version, headers));
}

result<step> plan_watch(context& c) {
  const auto& o = c.request.options;
  OR_RETURN(auto chosen, selection_of(c));
  watch_plan plan{.held = schema::catalog_for(c.of, c.env.catalog),
                  .of = &c.of,
                  .definition = c.definition,
                  .prefix = c.prefix(),
                  .labels = std::move(chosen.labels),
                  .fields = std::move(chosen.fields),
                  .bookmarks = o.bookmarks,
                  .timeout = o.timeout,
                  .answer = c.request.answer};
  plan.sight = sight_of(c.request);
  plan.converted = after_webhook(c, plan.fields);
  plan.node = node_selected(plan);
  const auto* name = plan.fields.required("metadata.name");
  auto single = c.request.name.empty() ? (name ? *name : std::string{}) : c.request.name;
  if (!single.empty() && (!c.of.namespaced || !c.request.ns.empty())) {
    plan.prefix += single;
    plan.single = true;
  }
  auto versioned = o.version && *o.version != revision{};
  plan.initial = o.initial_events.value_or(!versioned);
  plan.initial_end = o.initial_events.value_or(false) && o.bookmarks;
  plan.start = versioned && !plan.initial ? *o.version : c.view.at();
  return step{std::move(plan)};
}

} // namespace troupe::pipeline
