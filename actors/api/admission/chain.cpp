#include "actors/api/admission/chain.hpp"

#include <algorithm>

// One row each, in Kubernetes' order. `plugin` has its code in the file of that name; `place` is
// named only.
#define ADMISSION_CHAIN(plugin, place)                                                             \
  plugin(namespace_lifecycle);                                                                     \
  plugin(limit_ranger);                                                                            \
  plugin(service_account);                                                                         \
  plugin(node_restriction);                                                                        \
  plugin(taint_nodes_by_condition);                                                                \
  plugin(always_pull_images);                                                                      \
  plugin(pod_security);                                                                            \
  plugin(priority);                                                                                \
  plugin(default_toleration_seconds);                                                              \
  place("EventRateLimit", off);                                                                    \
  plugin(extended_resource_toleration);                                                            \
  plugin(default_storage_class);                                                                   \
  plugin(storage_object_in_use_protection);                                                        \
  plugin(persistent_volume_claim_resize);                                                          \
  plugin(runtime_class);                                                                           \
  plugin(certificate_approval);                                                                    \
  plugin(certificate_signing);                                                                     \
  plugin(certificate_subject_restriction);                                                         \
  plugin(default_ingress_class);                                                                   \
  plugin(deny_service_external_ips);                                                               \
  plugin(pod_topology_labels);                                                                     \
  plugin(pending_initializers);                                                                    \
  plugin(mutating_admission_policy);                                                               \
  plugin(mutating_admission_webhook);                                                              \
  plugin(validating_admission_policy);                                                             \
  plugin(validating_admission_webhook);                                                            \
  plugin(resource_quota)

namespace troupe::admission {

#define DECLARED(name) admission_plugin name()
#define NOTHING(name, by_default) static_assert(true)
ADMISSION_CHAIN(DECLARED, NOTHING);
#undef DECLARED
#undef NOTHING

namespace {

constexpr bool off = false;

/// What was once a plugin's name and always runs: nobody gives away what they do not hold
/// (pipeline/escalation).
constexpr std::string_view always = "RBACEscalation";

const std::vector<admission_plugin>& table() {
  static const auto rows = [] {
    std::vector<admission_plugin> out;
#define ROW(name) out.push_back(name())
#define NAMED(named, default_on) out.push_back({.name = named, .by_default = default_on})
    ADMISSION_CHAIN(ROW, NAMED);
#undef ROW
#undef NAMED
    return out;
  }();
  return rows;
}

bool has(const std::vector<std::string>& list, std::string_view name) {
  return std::find(list.begin(), list.end(), name) != list.end();
}

bool acts(const admission_plugin& p) { return p.mutate || p.validate; }

} // namespace

std::span<const admission_plugin> known_plugins() { return table(); }

result<admission_chain> make_chain(const std::vector<std::string>& enabled,
                                   const std::vector<std::string>& disabled) {
  for (const auto* list : {&enabled, &disabled})
    for (const auto& name : *list) {
      if (name == always)
        continue;
      auto known = std::find_if(table().begin(), table().end(),
                                [&](const admission_plugin& p) { return p.name == name; });
      if (known == table().end())
        return failure{.reason = reason::invalid,
                       .message = "read the admission plugins: unknown plugin " + name};
      if (list == &enabled && !acts(*known) && !known->by_default)
        return failure{.reason = reason::invalid,
                       .message = "read the admission plugins: " + name + " is not available"};
    }
  admission_chain out;
  for (const auto& p : table())
    if (acts(p) && (p.by_default || has(enabled, p.name)) && !has(disabled, p.name))
      out.plugins.push_back(p);
  return out;
}

std::vector<std::string> warnings_of(const std::vector<std::string>& enabled,
                                     const std::vector<std::string>& disabled) {
  std::vector<std::string> out;
  if (has(disabled, always))
    out.push_back("disableAdmissionPlugins: " + std::string{always}
                  + " is not switched off: the check that nobody grants what they do not hold "
                    "always runs");
  for (const auto& p : table())
    if (!acts(p) && has(enabled, p.name))
      out.push_back("enableAdmissionPlugins: " + p.name + " has no effect yet");
  return out;
}

admission_chain default_chain() {
  auto chain = make_chain({}, {});
  invariant(chain.has_value(), "the default admission chain must be known");
  return std::move(*chain);
}

} // namespace troupe::admission
