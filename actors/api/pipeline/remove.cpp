// DELETE: at once, after a grace period, or when the last finalizer is gone.
#include "actors/api/pipeline/remove.hpp"

#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/configured.hpp"
#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "actors/api/pipeline/finish.hpp"
#include "actors/api/pipeline/list.hpp"
#include "actors/api/pipeline/splice.hpp"
#include "actors/api/pipeline/update.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/api/peek.hpp"
#include "config/api/tree.hpp"

#include <algorithm>
#include <array>

namespace troupe::pipeline {
namespace {

constexpr std::string_view foreground = "foregroundDeletion";
constexpr std::string_view orphan = "orphan";
constexpr std::array head_members{"apiVersion", "kind", "metadata"};

bool is_core(const context& c, std::string_view plural) {
  return c.of.group.empty() && c.of.plural == plural;
}

/// Kinds whose delete answers with the object instead of a Status.
bool returns_object(const context& c) {
  constexpr std::array<std::string_view, 9> kinds{"pods",
                                                  "services",
                                                  "namespaces",
                                                  "persistentvolumes",
                                                  "persistentvolumeclaims",
                                                  "podtemplates",
                                                  "resourcequotas",
                                                  "serviceaccounts",
                                                  "nodes"};
  return c.of.group.empty() && std::find(kinds.begin(), kinds.end(), c.of.plural) != kinds.end()
         && c.of.plural != "nodes";
}

/// Seconds that an object may take to go; 0: at once.
std::int64_t grace_of(const context& c, const json& tree, const api::options& o) {
  if (!is_core(c, "pods"))
    return 0;
  const auto& spec = rules::member(tree, "spec");
  auto phase = rules::text_of(rules::member(tree, "status"), "phase");
  if (rules::text_of(spec, "nodeName").empty() || phase == "Succeeded" || phase == "Failed")
    return 0; // no kubelet has anything to stop
  auto grace =
    o.grace ? *o.grace : rules::number_of(spec, "terminationGracePeriodSeconds").value_or(30);
  return grace < 0 ? 1 : grace;
}

/// What the finalizers of the garbage collector become by the propagation asked for.
void set_propagation(context& c, json& meta, const api::options& o) {
  auto how = o.propagate;
  if (how == api::propagation::unset) {
    // kept for compatibility: without a wish, these leave their pods behind
    auto orphans =
      (c.of.group == "batch" && c.of.plural == "jobs") || is_core(c, "replicationcontrollers");
    auto has = [&](std::string_view name) {
      auto list = meta.find("finalizers");
      return list != meta.end() && std::find(list->begin(), list->end(), json(name)) != list->end();
    };
    if (has(orphan) || has(foreground) || !orphans)
      return;
    how = api::propagation::orphan;
    if (!is_core(c, "replicationcontrollers"))
      c.warnings.emplace_back(
        "child pods are preserved by default when jobs are deleted; set "
        "propagationPolicy=Background to remove them or set propagationPolicy=Orphan "
        "to suppress this warning");
  }
  auto list = meta.value("finalizers", json::array());
  list.erase(std::remove_if(list.begin(), list.end(),
                            [](const json& f) { return f == foreground || f == orphan; }),
             list.end());
  if (how == api::propagation::foreground)
    list.push_back(foreground);
  else if (how == api::propagation::orphan)
    list.push_back(orphan);
  if (list.empty())
    meta.erase("finalizers");
  else
    meta["finalizers"] = std::move(list);
}

result<void> check_preconditions(const context& c, const found& old, const api::options& o,
                                 std::string_view name) {
  auto uid = old.tree["metadata"].value("uid", "");
  if (!o.precondition_uid.empty() && o.precondition_uid != uid)
    return conflict(c, name,
                    "Precondition failed: UID in precondition: " + o.precondition_uid
                      + ", UID in object meta: " + uid);
  if (o.precondition_version && *o.precondition_version != old.version())
    return conflict(c, name,
                    "Precondition failed: ResourceVersion in precondition: "
                      + to_string(*o.precondition_version)
                      + ", ResourceVersion in object meta: " + to_string(old.version()));
  return {};
}

/// deletionTimestamp and what belongs to it.
void mark(const context& c, json& tree, std::int64_t grace) {
  auto& meta = tree["metadata"];
  meta["deletionTimestamp"] = api::format_time(c.env.now + std::chrono::seconds{grace});
  meta["deletionGracePeriodSeconds"] = grace;
  if (auto at = meta.find("generation"); at != meta.end())
    *at = at->get<std::int64_t>() + 1;
}

/// A delete of what is already going: only a shorter grace period changes it.
void hurry(const context& c, json& tree, std::int64_t grace, const api::options& o) {
  (void)c;
  auto& meta = tree["metadata"];
  auto have = meta.value("deletionGracePeriodSeconds", std::int64_t{0});
  if (have == 0 || (!o.grace && grace != 0) || grace >= have)
    return;
  if (auto end = api::parse_time(meta.value("deletionTimestamp", "")))
    meta["deletionTimestamp"] = api::format_time(*end - std::chrono::seconds{have - grace});
  meta["deletionGracePeriodSeconds"] = grace;
}

/// A namespace goes in two steps: Terminating, then, emptied and finalized, gone.
result<void> mark_namespace(const context& c, json& tree) {
  if (!tree["metadata"].contains("deletionTimestamp")) {
    mark(c, tree, 0);
    tree["metadata"].erase("deletionGracePeriodSeconds");
    tree["status"]["phase"] = "Terminating";
    return {};
  }
  if (!ready_to_go(c, tree))
    return conflict(
      c, c.request.name,
      "The system is ensuring all content is removed from this namespace.  Upon completion, "
      "this namespace will automatically be purged by the system.");
  return {};
}

/// A configuration of admission whose bytes are no object refuses every other write: it must be
/// possible to delete it.
result<found> fetch_doomed(const context& c) {
  auto out = fetch(c, c.request.ns, c.request.name);
  if (out || out.error().reason != reason::internal || c.of.group != "admissionregistration.k8s.io")
    return out;
  json tree{{"apiVersion", c.of.api_version()}, {"kind", c.of.kind}};
  tree["metadata"]["name"] = c.request.name;
  return found{c.view.get(c.key_in(c.request.ns, c.request.name)), std::move(tree), {}};
}

/// Whether all behind the metadata stays as it is stored, and is shown so.
bool changes_head_only(const context& c, const found& old) {
  if (c.sub || !c.built_in() || !speaks_stored(c) || is_core(c, "namespaces") || is_definition(c))
    return false;
  auto head = R"({"apiVersion":")" + c.of.api_version() + R"(","kind":")" + std::string{c.of.kind}
              + R"(","metadata":{)";
  return old.record->value.starts_with(head)
         && old.tree.size() > head_members.size(); // not so of what fetch_doomed() makes up
}

json head_of(const json& tree) {
  json out;
  for (const char* key : head_members)
    out[key] = rules::member(tree, key);
  return out;
}

} // namespace

result<removal> plan_removal(context& c, const found& old, const api::options& o,
                             store::transaction& tx) {
  const auto head_only = changes_head_only(c, old);
  auto tree = head_only ? head_of(old.tree) : old.tree;
  auto name = tree["metadata"].value("name", "");
  CHECK_RETURN(check_preconditions(c, old, o, name));
  std::string key{old.record->key};
  tx.when.push_back(store::unchanged(*old.record));
  if (!stands_for_a_write(c.request))
    CHECK_RETURN(mutate_sent(c, admission::operation::remove, nullptr, &old.tree));
  CHECK_RETURN(validate_admission(c, admission::operation::remove, nullptr, &old.tree, tx));
  auto going = tree["metadata"].contains("deletionTimestamp");
  auto grace = grace_of(c, old.tree, o);
  set_propagation(c, tree["metadata"], o);
  if (is_core(c, "namespaces")) {
    CHECK_RETURN(mark_namespace(c, tree));
  } else if (going) {
    hurry(c, tree, grace, o);
  } else {
    mark(c, tree, grace);
    if (is_definition(c))
      hold_for_objects(tree, c.env.now);
  }
  removal out{.version = old.version()};
  if (ready_to_go(c, tree)) {
    out.gone = true;
    tx.then.push_back({.what = store::operation::kind::erase, .key = key, .value = {}});
    CHECK_RETURN(allocate(c, nullptr, &old.tree, tx));
    // what nothing held goes as it was: no trace of a deletion that took no time
    if (!head_only)
      out.tree = going ? std::move(tree) : json(old.tree);
    else if (going)
      out.bytes = share(with_head(old.record->value, tree, old.owners));
    else
      out.bytes = store::shared_value(old.record);
    return out;
  }
  auto bytes =
    head_only ? with_head(old.record->value, tree, old.owners) : stored_bytes(c, tree, old.owners);
  if (head_only)
    out.bytes = share(bytes);
  else
    out.tree = std::move(tree);
  out.changes = bytes != old.record->value;
  if (out.changes)
    tx.then.push_back({.what = store::operation::kind::put, .key = key, .value = std::move(bytes)});
  return out;
}

result<step> remove_object(context& c) {
  const auto& options = c.request.options;
  OR_RETURN(auto old, fetch_doomed(c));
  const api::tree_guard guard{old.tree};
  object_write w{.before = old.version(),
                 .client_version = options.precondition_version.has_value()};
  OR_RETURN(auto plan, plan_removal(c, old, options, w.what));
  w.changes = plan.changes;
  w.tree = std::move(plan.tree);
  if (!plan.bytes)
    w.owners = old.owners;
  auto outcome =
    plan.bytes ? finish_showing(c, std::move(w), std::move(plan.bytes)) : finish(c, std::move(w));
  if (!plan.gone || returns_object(c))
    return outcome;
  auto done = api::status_success(c.request, old.tree["metadata"].value("uid", ""));
  done.warnings = c.warnings;
  if (auto* made = std::get_if<write>(&outcome))
    made->answer = [done, inner = std::move(made->answer)](
                     const store::outcome& o) -> std::optional<api::response> {
      if (o.what != store::outcome::status::applied)
        return inner(o);
      auto out = done;
      out.version = o.last;
      return out;
    };
  return outcome;
}

namespace {

/// Of one of many: what went meanwhile is as good.
bool is_removed(const api::response& r) { return r.code < 300 || r.code == 404; }

/// The deletion of one of the collection.
api::request removal_of(const api::request& all, std::string name) {
  auto one = all;
  one.verb = api::verb::remove;
  one.name = std::move(name);
  one.shown = {};
  one.trail = nullptr;
  one.options.label_selector.clear();
  one.options.field_selector.clear();
  return one;
}

} // namespace

/// Each object by itself: one that others change meanwhile holds up nobody but itself.
result<step> remove_collection(context& c) {
  const auto& options = c.request.options;
  OR_RETURN(auto chosen, selection_of(c));
  auto later = after_webhook(c, chosen.fields);
  form f{c.env.catalog, &c.of, c.of.of, c.request.answer, c.env.now};
  std::vector<list_entry> entries;
  several all{.each = {}, .fine = is_removed, .done = {}};
  visit_selected(c, chosen, c.prefix(), [&](const store::record_ptr& record) {
    entries.push_back({store::shared_value(record), record->modified});
    return options.limit == 0 || entries.size() < options.limit;
  });
  CHECK_RETURN(show_entries(c, version_for(f), later, entries));
  for (const auto& e : entries)
    all.each.push_back(removal_of(c.request, api::peek_text(*e.body, {"metadata", "name"})));
  all.done =
    answer_list(f, std::move(entries), {.version = c.view.at(), .next = {}, .remaining = {}});
  if (all.each.empty())
    return step{finished{std::move(all.done), true}};
  return step{std::move(all)};
}

} // namespace troupe::pipeline
