// The admission plugin MutatingAdmissionPolicy.
#include "actors/api/apply/atoms.hpp"
#include "actors/api/apply/typed.hpp"
#include "actors/api/expressions/bound.hpp"
#include "actors/api/expressions/written.hpp"
#include "actors/api/matching/request.hpp"
#include "actors/api/patch/patch.hpp"
#include "actors/api/pipeline/configured.hpp"
#include "config/schema/walk.hpp"

namespace troupe::expressions {
namespace {

/// The path of a list or map that `config` would replace as a whole, losing what the client said.
std::optional<std::string> replaced_whole(const schema::type* of, const json& live,
                                          const json& config) {
  if (!config.is_structured() || live.empty() || live.type() != config.type() || live == config)
    return std::nullopt;
  auto how = apply::atom_of(of, config);
  if (how == apply::atom::leaf)
    return "";
  if (how == apply::atom::fields)
    for (const auto& [name, part] : config.items())
      if (auto below = replaced_whole(apply::member_of(of, name).of, member(live, name), part))
        return "." + name + *below;
  if (how != apply::atom::keyed)
    return std::nullopt;
  std::map<apply::step, const json*> said;
  for (const auto& entry : config)
    said.emplace(apply::entry_step(*of, entry), &entry);
  for (std::size_t i = 0; i < live.size(); ++i)
    if (auto same = said.find(apply::entry_step(*of, live[i])); same != said.end())
      if (auto below = replaced_whole(of->element, live[i], *same->second))
        return "[" + std::to_string(i) + "]" + *below;
  return std::nullopt;
}

result<json> with_configuration(const schema::type& of, const json& live, json config) {
  auto wrong = [](const std::string& why) {
    return failure{reason::invalid, "invalid ApplyConfiguration: " + why};
  };
  if (!config.is_object())
    return wrong("it is no Object");
  if (auto faults = schema::check_types(of, config, 1); !faults.empty())
    return wrong(faults[0].field + ": " + faults[0].message);
  if (auto faults = apply::check_config(of, config); !faults.empty())
    return wrong(faults[0]);
  if (auto path = replaced_whole(&of, live, config))
    return wrong("may not mutate atomic arrays, maps or structs: " + *path);
  return apply::merge(of, live, config);
}

/// A `test` that does not hold is no error: the object stays as it is.
result<json> with_operations(const json& live, const json& operations) {
  auto out = patch::apply_json(live, operations);
  if (!out && out.error().message.ends_with(": test failed"))
    return live;
  return out;
}

result<void> mutate_once(admission& a, request_trees& trees, const meeting& m, std::size_t index) {
  trial run{trees, m.as, m.params, m.of.programs.variables};
  OR_RETURN(auto said, run.tree_of(m.of.programs.mutations[index]));
  const auto& live = trees.tree(rules::policy_input::object, m.as);
  auto patches = text_of(m.of.spec["mutations"][index], "patchType") == "JSONPatch";
  auto whole = pipeline::kind_in(a, m.as).kind == m.as.kind; // not a Scale or a Binding
  OR_RETURN(auto changed, patches ? with_operations(live, said)
                          : whole ? with_configuration(*m.as.of, live, std::move(said))
                                  : result<json>{patch::apply_merge(live, said)});
  if (changed == live)
    return {};
  if (whole && !m.as.custom)
    if (auto unknown = schema::unknown_fields(*m.as.of, changed, 1); !unknown.empty())
      return failure{reason::invalid, "unknown field \"" + unknown[0] + "\""};
  trees.object_changed();
  return matching::adopt_shown(a, std::move(changed), m.as);
}

result<void> mutate_by(admission& a, request_trees& trees, const meeting& m) {
  auto by_policy = [&](const failure& why) {
    return m.of.fails_open ? result<void>{} : denial(a, m.of, m.by, {reason::invalid, why.message});
  };
  auto who = "policy/" + m.by.name + "/" + text_of(member(m.params, "metadata"), "name");
  if (!pipeline::is_due(a, who))
    return {};
  auto meant = trial{trees, m.as, m.params, {}}.all_hold(m.of.programs.conditions);
  if (!meant.value_or(false))
    return meant ? result<void>{} : by_policy(meant.error());
  for (std::size_t i = 0; i < m.of.programs.mutations.size(); ++i)
    if (auto done = mutate_once(a, trees, m, i); !done)
      CHECK_RETURN(by_policy(done.error()));
  if (text_of(m.of.spec, "reinvocationPolicy") == "IfNeeded")
    pipeline::note_invoked(a, who);
  return {};
}

result<void> mutate_by_all(const bound_policies& all, admission& a) {
  if (!a.object)
    return {};
  request_trees trees{a};
  return all.each(a, [&](const meeting& m) { return mutate_by(a, trees, m); });
}

} // namespace
} // namespace troupe::expressions

namespace troupe::admission {

pipeline::admission_plugin mutating_admission_policy() {
  const expressions::bound_policies all{"mutating"};
  return {
    .name = "MutatingAdmissionPolicy",
    .mutate = [all](pipeline::admission& a) { return expressions::mutate_by_all(all, a); },
    .validate = [](pipeline::admission& a) { return expressions::admit_written(a, "mutating"); },
    .configured = true};
}

} // namespace troupe::admission
