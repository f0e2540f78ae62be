#include "actors/api/pipeline/change.hpp"

#include "actors/api/pipeline/configured.hpp"
#include "actors/api/pipeline/escalation.hpp"
#include "actors/api/rules/cel_rules.hpp"
#include "actors/api/rules/checks.hpp"
#include "actors/api/rules/rules.hpp"
#include "config/api/tree.hpp"
#include "config/schema/conversion.hpp"
#include "config/schema/walk.hpp"
#include "config/versions/versions.hpp"

#include <algorithm>
#include <array>

namespace troupe::pipeline {
namespace {

using names = std::pair<std::string_view, std::string_view>;

// Kinds of Kubernetes whose strategy sets metadata.generation.
constexpr std::array<names, 27> counted{
  {{"", "pods"},
   {"", "podtemplates"},
   {"", "replicationcontrollers"},
   {"admissionregistration.k8s.io", "mutatingwebhookconfigurations"},
   {"admissionregistration.k8s.io", "validatingadmissionpolicies"},
   {"admissionregistration.k8s.io", "validatingadmissionpolicybindings"},
   {"admissionregistration.k8s.io", "mutatingadmissionpolicies"},
   {"admissionregistration.k8s.io", "mutatingadmissionpolicybindings"},
   {"admissionregistration.k8s.io", "validatingwebhookconfigurations"},
   {"admissionregistration.k8s.io", "initializerconfigurations"},
   {"apiextensions.k8s.io", "customresourcedefinitions"},
   {"apps", "daemonsets"},
   {"apps", "deployments"},
   {"apps", "replicasets"},
   {"apps", "statefulsets"},
   {"autoscaling", "horizontalpodautoscalers"},
   {"batch", "cronjobs"},
   {"batch", "jobs"},
   {"discovery.k8s.io", "endpointslices"},
   {"flowcontrol.apiserver.k8s.io", "flowschemas"},
   {"flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations"},
   {"networking.k8s.io", "ingressclasses"},
   {"networking.k8s.io", "ingresses"},
   {"networking.k8s.io", "networkpolicies"},
   {"policy", "poddisruptionbudgets"},
   {"scheduling.k8s.io", "priorityclasses"},
   {"resource.k8s.io", "resourceslices"}}};

constexpr std::string_view name_alphabet = "bcdfghjklmnpqrstvwxz2456789";
constexpr std::size_t longest_base = 63 - 5;
constexpr std::size_t most_faults = 100;

rules::field_errors check_rules(const context& c, const schema::resource& of, const json& tree,
                                const json* old) {
  auto sub = c.sub ? c.sub->name : std::string_view{};
  return old ? rules::validate_update(of, tree, *old, sub) : rules::validate(of, tree);
}

/// The rules are written for the stored version; Events have theirs in both groups.
rules::field_errors check_rules(const context& c, const json& tree, const json* old) {
  if (speaks_stored(c) || c.of.group != c.stored.group || schema::conversion_of(c.of))
    return check_rules(c, c.of, tree, old);
  auto before = old ? as_stored(c, *old) : json();
  return check_rules(c, c.stored, as_stored(c, tree), old ? &before : nullptr);
}

} // namespace

bool counts_generation(const schema::resource& of) {
  return of.custom
         || std::find(counted.begin(), counted.end(), names{of.group, of.plural}) != counted.end();
}

bool spec_differs(const json& a, const json& b) {
  auto rest = [](const json& tree) {
    std::vector<std::pair<std::string_view, const json*>> out;
    out.reserve(tree.size());
    for (const auto& [name, part] : api::members_of(tree))
      if (const std::string_view key = name; key != "metadata" && key != "status")
        out.emplace_back(key, &part);
    return out;
  };
  auto left = rest(a);
  auto right = rest(b);
  return !std::equal(left.begin(), left.end(), right.begin(), right.end(),
                     [](auto& x, auto& y) { return x.first == y.first && *x.second == *y.second; });
}

std::string make_uid(random_source& random) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::uint64_t words[2] = {random(), random()};
  words[0] = (words[0] & ~0xf000ULL) | 0x4000ULL;                 // version 4
  words[1] = (words[1] & ~(0xc000ULL << 48)) | (0x8000ULL << 48); // RFC 4122's variant
  std::string out;
  out.reserve(36);
  for (int i = 0; i < 32; ++i) {
    if (i == 8 || i == 12 || i == 16 || i == 20)
      out += '-';
    out += digits[(words[i / 16] >> (60 - 4 * (i % 16))) & 0xf];
  }
  return out;
}

std::string make_name(std::string_view base, random_source& random) {
  std::string out{base.substr(0, longest_base)};
  for (int i = 0; i < 5; ++i)
    out += name_alphabet[random.below(name_alphabet.size())];
  return out;
}

void set_condition(json& object, json condition, instant now) {
  auto& all = object["status"]["conditions"];
  if (!all.is_array())
    all = json::array();
  condition["lastTransitionTime"] = api::format_time(now);
  auto old = std::find_if(all.begin(), all.end(), [&](const json& c) {
    return rules::member(c, "type") == condition["type"];
  });
  if (old == all.end()) {
    all.push_back(std::move(condition));
    return;
  }
  if (auto since = old->find("lastTransitionTime");
      since != old->end() && rules::member(*old, "status") == condition["status"])
    condition["lastTransitionTime"] = *since;
  *old = std::move(condition);
}

void fill_in(const context& c, json& tree) {
  // a built-in kind's defaults are stated once, for the stored version
  auto other = c.built_in() && !speaks_stored(c);
  const auto& in = other ? c.stored : c.of;
  if (other)
    versions::convert(tree, in);
  schema::apply_defaults(*in.of, tree);
  rules::set_defaults(in, tree);
  if (other)
    versions::convert(tree, c.of);
}

admission admission_of(context& c, admission::operation what, json* tree, const json* old,
                       store::transaction& tx) {
  return {.what = what,
          .request = c.request,
          .of = c.of,
          .view = c.view,
          .env = c.env,
          .object = tree,
          .old = old,
          .write = tx,
          .warnings = c.warnings,
          .notes = c.notes,
          .expected = &c.expected,
          .contended = &c.contended,
          .in = &c};
}

namespace {

/// One act of each plugin in order, to the first that refuses.
result<void> run_step(const admission_chain& chain, admission& a,
                      admission_act admission_plugin::*which, const around_step& around) {
  auto step = [&](admission& it) -> result<void> {
    for (const auto& plugin : chain.plugins)
      if (const auto& act = plugin.*which;
          act && !(plugin.configured && stands_for_a_write(it.request)))
        CHECK_RETURN(act(it));
    return {};
  };
  return around ? around(a, step) : step(a);
}

} // namespace

result<void> mutate(context& c, admission::operation what, json& tree, const json* old,
                    store::transaction& tx) {
  auto a = admission_of(c, what, &tree, old, tx);
  const auto& chain = c.env.admission;
  CHECK_RETURN(run_step(chain, a, &admission_plugin::mutate, chain.around_mutate));
  a.again = c.adopted; // an added container needs its token and its limits too
  if (a.again)
    CHECK_RETURN(run_step(chain, a, &admission_plugin::mutate, chain.around_mutate));
  if (a.default_again)
    fill_in(c, tree);
  return {};
}

result<void> validate_admission(context& c, admission::operation what, json* tree, const json* old,
                                store::transaction& tx) {
  auto a = admission_of(c, what, tree, old, tx);
  const auto& chain = c.env.admission;
  CHECK_RETURN(run_step(chain, a, &admission_plugin::validate, chain.around_validate));
  return tree ? grants_no_more_than_held(c, *tree, old) : result<void>{};
}

bool spec_changed(const context& c, const json& tree, const json& old) {
  if (c.of.custom && !c.of.status_separate
      && tree.value("status", json()) != old.value("status", json()))
    return true; // one part of many
  if (schema::conversion_of(c.of))
    return spec_differs(tree, old);
  return speaks_stored(c) ? spec_differs(tree, old)
                          : spec_differs(as_stored(c, tree), as_stored(c, old));
}

result<void> validate(const context& c, const json& tree, const json* old) {
  rules::field_errors errors;
  for (auto& wrong : schema::check_values(*c.of.of, tree, most_faults, old))
    errors.add(std::move(wrong));
  const auto said = errors.causes(); // by the schema: what the rules say of it too is said once
  auto more = check_rules(c, tree, old);
  for (const auto& wrong : more.causes())
    if (std::none_of(said.begin(), said.end(), [&](const cause& e) {
          return e.field == wrong.field && e.type == wrong.type;
        }))
      errors.add(wrong);
  rules::check_by_rules(*c.of.of, tree, old, errors);
  if (errors.empty())
    return {};
  return rules::invalid(c.of, tree.at("metadata").value("name", ""), errors);
}

} // namespace troupe::pipeline
