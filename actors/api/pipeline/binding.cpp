// Binding a pod to a node: pods/binding, and the legacy bindings resource.
#include "actors/api/pipeline/body.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/finish.hpp"
#include "actors/api/pipeline/splice.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/api/json_text.hpp"
#include "config/api/peek.hpp"
#include "config/api/tree.hpp"

namespace troupe::pipeline {
namespace {

/// What a pod's state says against binding it; empty: nothing.
std::string obstacle(const json& pod, const std::string& name) {
  const auto& meta = pod.at("metadata");
  const auto& spec = rules::member(pod, "spec");
  if (meta.contains("deletionTimestamp"))
    return "pod " + name + " is being deleted, cannot be assigned to a host";
  if (auto bound = rules::text_of(spec, "nodeName"); !bound.empty())
    return "pod " + name + " is already assigned to node \"" + bound + "\"";
  if (meta.contains("initializers"))
    return "pod " + name + " waits for its initializers";
  if (!rules::member(spec, "schedulingGates").empty())
    return "pod " + name + " has non-empty .spec.schedulingGates";
  return {};
}

/// A pod whose spec stays bytes: no plugin is shown it, and a binding only adds a name to it.
struct pod_to_bind {
  found rest; // its spec has only what obstacle() reads
  store::record_ptr whole;
  std::string_view spec; // lives as long as `whole`
};

result<pod_to_bind> fetch_to_bind(const context& c, std::string_view ns, std::string_view name) {
  auto whole = c.view.get(c.key_in(ns, name));
  if (!whole)
    return not_found(c, name);
  auto spec = api::peek_raw(whole->value, {"spec"}).value_or("");
  if (!spec.starts_with('{')) {
    OR_RETURN(auto all, read_record(c, whole));
    return pod_to_bind{std::move(all), std::move(whole), "{}"};
  }
  std::string little = "{}";
  for (const std::string_view key : {"nodeName", "schedulingGates"})
    if (auto value = spec.find(key) == spec.npos ? std::nullopt : api::peek_raw(spec, {key}))
      little = with_member(little, key, *value);
  auto bytes = with_part(whole->value, spec, little);
  OR_RETURN(auto rest, read_record(c, store::make_record({.key = whole->key,
                                                          .value = bytes,
                                                          .created = whole->created,
                                                          .modified = whole->modified,
                                                          .cause = whole->cause})));
  return pod_to_bind{std::move(rest), std::move(whole), spec};
}

std::string bound_bytes(pod_to_bind& pod, const std::string& node) {
  pod.rest.tree["spec"] = nullptr; // keeps its place
  auto bytes = api::encode(pod.rest.tree, pod.rest.owners);
  std::string name;
  api::append_text(name, node);
  return with_part(bytes, api::peek_raw(bytes, {"spec"}).value(),
                   with_member(pod.spec, "nodeName", name));
}

} // namespace

result<step> bind_pod(context& c) {
  const auto* pods = c.env.catalog->find("", "v1", "pods");
  const auto* bindings = c.env.catalog->find("", "v1", "bindings");
  if (!pods || !bindings)
    return failure{.reason = reason::not_found,
                   .message = "the server could not find the requested resource"};
  OR_RETURN(auto binding, decode_body(c, *bindings));
  auto name = binding["metadata"].value("name", "");
  if (name.empty())
    name = c.request.name;
  if (name.empty() || (!c.request.name.empty() && name != c.request.name))
    return bad_request("the name of the binding (" + name + ") does not match the name on the URL ("
                       + c.request.name + ")");
  auto ns = binding["metadata"].value("namespace", c.request.ns);
  if (ns != c.request.ns)
    return bad_request(
      "the namespace of the provided object does not match the namespace sent on the request");
  const auto target = binding.value("target", json::object());
  auto node = target.value("name", "");
  if (node.empty() || (target.value("kind", "Node") != "Node" && target.value("kind", "") != ""))
    return bad_request("a binding needs a target of kind Node with a name");
  context of_pod{.request = c.request, .view = c.view, .env = c.env, .of = *pods, .stored = *pods};
  OR_RETURN(auto pod, fetch_to_bind(of_pod, ns, name));
  auto& old = pod.rest;
  const api::tree_guard guard{old.tree};
  auto uid = binding["metadata"].value("uid", "");
  if (!uid.empty() && uid != old.tree["metadata"].value("uid", ""))
    return failure{.reason = reason::conflict,
                   .message = "Operation cannot be fulfilled on pods/binding \"" + name
                              + "\": Precondition failed: UID in precondition: " + uid
                              + ", UID in object meta: " + old.tree["metadata"].value("uid", "")};
  if (auto why = obstacle(old.tree, name); !why.empty())
    return failure{.reason = reason::conflict,
                   .message =
                     "Operation cannot be fulfilled on pods/binding \"" + name + "\": " + why};
  store::transaction tx;
  tx.when.push_back(store::unchanged(*pod.whole));
  CHECK_RETURN(mutate(c, admission::operation::create, binding, nullptr, tx));
  CHECK_RETURN(validate_admission(c, admission::operation::create, &binding, nullptr, tx));
  for (const char* key : {"annotations", "labels"})
    if (auto more = binding["metadata"].find(key);
        more != binding["metadata"].end() && !more->empty())
      old.tree["metadata"][key].update(*more);
  set_condition(old.tree, {{"type", "PodScheduled"}, {"status", "True"}}, c.env.now);
  tx.then.push_back({.what = store::operation::kind::put,
                     .key = std::string{pod.whole->key},
                     .value = bound_bytes(pod, node)});
  return finish_created(c, std::move(tx));
}

} // namespace troupe::pipeline
