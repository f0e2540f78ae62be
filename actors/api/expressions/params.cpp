#include "actors/api/expressions/params.hpp"

#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "actors/api/pipeline/kinds.hpp"
#include "config/api/peek.hpp"
#include "config/api/selector.hpp"
#include "config/versions/versions.hpp"

namespace troupe::expressions {
namespace {

resource_ptr served_by(const store::record_ptr& definition, const std::string& version) {
  auto tree = definition ? pipeline::read_tree(definition->value) : json();
  if (!schema::is_established(tree))
    return nullptr;
  auto made = schema::compile(tree, *schema::built_in());
  for (const auto* one : made->served)
    if (one->version == version)
      return {made, one};
  return nullptr;
}

result<std::vector<store::record_ptr>> selected(const json& ref, const std::string& prefix,
                                                const store::view& view) {
  std::vector<store::record_ptr> out;
  if (auto name = text_of(ref, "name"); !name.empty()) {
    if (auto record = view.get(prefix + name))
      out.push_back(record);
    return out;
  }
  OR_RETURN(auto selector, api::label_selector_of(member(ref, "selector")));
  view.scan({.prefix = prefix}, [&](const store::record_ptr& record) {
    if (selector.matches(api::peek_strings(record->value, {"metadata", "labels"})))
      out.push_back(record);
    return true;
  });
  return out;
}

} // namespace

resource_ptr find_resource(const store::view& view, const std::string& group,
                           const std::string& version, const std::string& plural) {
  if (const auto* known = schema::built_in()->find(group, version, plural))
    return {schema::built_in(), known};
  return served_by(view.get(pipeline::definition_key(plural + "." + group)), version);
}

param_kind::param_kind(const json& written)
    : version_(text_of(written, "apiVersion")), kind_(text_of(written, "kind")) {
  if (auto slash = version_.find('/'); slash != version_.npos) {
    group_ = version_.substr(0, slash);
    version_.erase(0, slash + 1);
  }
}

resource_ptr param_kind::in(const store::view& view) const {
  if (const auto* known = schema::built_in()->by_kind(group_, version_, kind_))
    return {schema::built_in(), known};
  const std::lock_guard guard{lock_};
  if (auto now = definition_ ? view.get(definition_->key) : nullptr;
      now && now->modified == definition_->modified)
    return found_;
  definition_ = nullptr;
  view.scan({.prefix = pipeline::definitions_prefix()}, [&](const store::record_ptr& record) {
    if (record->key.ends_with(group_) && api::peek_text(record->value, {"spec", "group"}) == group_
        && api::peek_text(record->value, {"status", "acceptedNames", "kind"}) == kind_)
      definition_ = record;
    return !definition_;
  });
  return found_ = served_by(definition_, version_);
}

result<std::vector<json>> param_kind::select(const json& ref, const admission& a) const {
  auto misbound = [](const std::string& why) {
    return failure{reason::invalid, "failed to configure binding: " + why};
  };
  auto of = in(a.view);
  if (!of)
    return failure{reason::invalid, "failed to configure policy: failed to find resource "
                                    "referenced by paramKind: '"
                                      + group_ + "/" + version_ + ", Kind=" + kind_ + "'"};
  auto ns = text_of(ref, "namespace");
  if (!of->namespaced && !ns.empty())
    return misbound("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
  if (of->namespaced && ns.empty() && !a.of.namespaced)
    return misbound("cannot use namespaced paramRef in policy binding that matches cluster-scoped "
                    "resources");
  if (of->namespaced && ns.empty())
    ns = a.request.ns;
  const auto& stored = versions::stored_as(*schema::built_in(), *of);
  OR_RETURN(auto all, selected(ref, pipeline::prefix_of(stored.group, stored.plural, ns), a.view));
  if (all.empty() && text_of(ref, "parameterNotFoundAction") != "Allow")
    return misbound("no params found for policy binding with `Deny` parameterNotFoundAction");
  std::vector<json> out;
  for (const auto& record : all) {
    auto& tree = out.emplace_back(pipeline::read_tree(record->value));
    if (of->custom && !of->custom->first_schema && versions::speaks(record->value, stored))
      pipeline::bring_up_to_date(*of, tree);
    if (!versions::speaks(record->value, *of))
      pipeline::convert(*a.in, tree, *of);
  }
  return out;
}

} // namespace troupe::expressions
