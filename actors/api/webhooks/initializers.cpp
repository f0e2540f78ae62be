// The admission plugin Initializers: names who must see a new object first, and keeps their order.
#include "actors/api/matching/kept.hpp"
#include "actors/api/matching/match.hpp"
#include "actors/api/matching/request.hpp"
#include "actors/api/pipeline/access.hpp"
#include "actors/api/rules/checks.hpp"
#include "actors/api/rules/rules.hpp"

#include <algorithm>

namespace troupe::initializers {
namespace {

using nlohmann::json;
using pipeline::admission;
using rules::member;

struct initializer {
  std::string name;
  matching::criteria about;
  std::string unreadable{}; // why it is not known who is meant; empty: it is
};
using configurations = matching::kept<std::vector<initializer>>;

std::vector<initializer> read_initializers(const json& configuration) {
  std::vector<initializer> out;
  for (const auto& one : member(configuration, "initializers")) {
    out.push_back({rules::text_of(one, "name"), matching::read_criteria(one)});
    for (auto& rule : out.back().about.rules)
      rule.operations = {"CREATE"};
  }
  return out;
}

std::vector<initializer> unreadable_initializers(const json& remains, const std::string&,
                                                 const std::string& trouble) {
  const json one_unknown(1, json{});
  const auto& all = member(remains, "initializers");
  std::vector<initializer> out;
  for (const auto& one : all.is_array() ? all : one_unknown)
    out.push_back({rules::text_of(one, "name"), matching::widest_criteria(one), trouble});
  return out;
}

const json& state_of(const json& object) {
  return member(member(object, "metadata"), "initializers");
}

result<void> may_initialize(const admission& a) {
  auto asked = authz::asks(a.request.from, "initialize", a.of.group, a.of.plural, a.request.ns,
                           matching::object_name(a));
  if (authz::decide(asked, a.view, *pipeline::policy_of(a.env, a.view)).allowed)
    return {};
  return authz::refused(asked);
}

result<void> add_pending(const configurations& known, admission& a) {
  const auto& notes = member(member(*a.object, "metadata"), "annotations");
  json pending;
  for (const auto& configuration : known.in(a.view))
    for (const auto& one : *configuration) {
      const json entry{{"name", one.name}};
      auto wanted = member(notes, "initializer.kubernetes.io/" + one.name) == "true"
                    || matching::match(one.about, a);
      if (!wanted || (!one.unreadable.empty() && matching::is_own_event(a)))
        continue;
      if (!one.unreadable.empty())
        return failure{.message = "Internal error occurred: " + one.unreadable};
      if (std::find(pending.begin(), pending.end(), entry) == pending.end())
        pending.push_back(entry);
    }
  if (!pending.empty() && !(a.of.plural == "pods" && notes.contains("kubernetes.io/config.mirror")))
    (*a.object)["metadata"]["initializers"]["pending"] = std::move(pending);
  return {};
}

result<void> check_progress(const admission& a) {
  const auto& now = state_of(*a.object);
  const auto& pending = member(now, "pending");
  const auto& ending = member(now, "result");
  const rules::field_path at{"metadata.initializers"};
  rules::field_errors errors;
  if (!ending.is_null() && (!a.old || member(ending, "status") != "Failure"))
    errors.forbidden(at / "result", "may only be set to a Failure, by an update");
  if (a.old && state_of(*a.old).is_null())
    errors.invalid(at, now, "field is immutable once initialization has completed");
  else if (const auto& was = member(state_of(a.old ? *a.old : *a.object), "pending");
           pending != was
           && (was.empty()
               || !std::equal(was.begin() + 1, was.end(), pending.begin(), pending.end())))
    errors.invalid(at / "pending", pending, "only the first pending initializer may be removed");
  if (errors.empty())
    return {};
  return rules::invalid(a.of, matching::object_name(a), errors);
}

result<void> admit(const configurations& known, admission& a) {
  if (a.again || !a.object || !a.request.subresource.empty() || a.of.plural == "bindings")
    return {};
  if (state_of(*a.object).is_null() && (!a.old || state_of(*a.old).is_null())) {
    return !a.old && !matching::is_exempt(a) ? add_pending(known, a) : result<void>{};
  }
  CHECK_RETURN(may_initialize(a));
  CHECK_RETURN(check_progress(a));
  if (const auto& now = state_of(*a.object);
      member(now, "pending").empty() && !now.contains("result"))
    (*a.object)["metadata"].erase("initializers");
  return {};
}

} // namespace
} // namespace troupe::initializers

namespace troupe::admission {

pipeline::admission_plugin pending_initializers() {
  const initializers::configurations known{
    pipeline::prefix_of("admissionregistration.k8s.io", "initializerconfigurations"),
    initializers::read_initializers, initializers::unreadable_initializers};
  return {.name = "Initializers",
          .mutate = [known](pipeline::admission& a) { return initializers::admit(known, a); }};
}

} // namespace troupe::admission
