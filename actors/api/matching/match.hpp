// Which requests a webhook or a policy is about: rules, matchPolicy and selectors.
#pragma once

#include "actors/api/pipeline/admission.hpp"
#include "config/api/selector.hpp"

namespace troupe::matching {

/// A RuleWithOperations, or a named one. "*" stands for all.
struct rule {
  std::vector<std::string> operations;
  std::vector<std::string> groups;
  std::vector<std::string> versions;
  std::vector<std::string> resources; // "pods", "pods/status", "*/scale"
  std::vector<std::string> names;     // empty: all
  std::string scope;                  // Cluster, Namespaced; else both
};

struct criteria {
  std::vector<rule> rules;
  std::vector<rule> excluded;
  bool all_without_rules = false; // as a policy's binding has it; else no rule matches nothing
  bool equivalent = true;         // matchPolicy
  api::label_selector namespaces;
  api::label_selector objects;
};
/// Of a webhook (`rules`) or a MatchResources (`resourceRules`, `excludeResourceRules`). A selector
/// that is absent or broken selects everything.
criteria read_criteria(const nlohmann::json& of);
/// Of one that cannot be read: all that it may have meant. A part that is damaged matches
/// everything.
criteria widest_criteria(const nlohmann::json& of);

/// The version of the resource in which the request is wanted: `&a.of`, or an equivalent one.
/// Null: the request is not meant.
const schema::resource* match(const criteria& by, const pipeline::admission& a);

/// Whether the request is about a configuration of webhooks or policies. None of them judges these:
/// a broken one can always be mended.
bool is_exempt(const pipeline::admission& a);

/// Whether the master writes an Event. An object that cannot be read does not refuse these: one of
/// them says so.
bool is_own_event(const pipeline::admission& a);

} // namespace troupe::matching
