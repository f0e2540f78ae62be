#include "actors/controllers/aggregated/local.hpp"
#include "actors/controllers/custom_kinds/definition.hpp"
#include "actors/controllers/registrations.hpp"

namespace troupe::control {
namespace {

/// Which APIServices the definitions of custom kinds call for.
struct defined_versions {
  std::map<std::string, std::vector<std::string>> by_definition;
  std::multiset<std::string> all;

  void forget(const std::string& definition, keys& due) {
    for (const auto& name : by_definition[definition]) {
      all.erase(all.find(name));
      due.insert(name);
    }
    by_definition.erase(definition);
  }

  void add(const custom_kinds::definition& d, keys& due) {
    for (const auto& version : d.served) {
      auto name = aggregated::service_name(d.group, version);
      by_definition[d.meta.name].push_back(name);
      all.insert(name);
      due.insert(name);
    }
  }
};

} // namespace

registration api_services_controller(const dependencies&) {
  registration out;
  out.name = "api-services";
  out.component = "autoregister-controller";
  out.reads = {aggregated::services, custom_kinds::definitions, of::namespaces};
  auto defined = std::make_shared<defined_versions>();
  out.concerns = [defined](const cache&, const resource& kind, const api::object_ptr& now,
                           const api::object_ptr& before, keys& due) {
    const auto& name = (now ? now : before)->meta.name;
    if (kind == aggregated::services) {
      due.insert(name);
    } else if (kind == custom_kinds::definitions) {
      defined->forget(name, due);
      if (now)
        if (auto d = custom_kinds::definition::from(*now))
          defined->add(*d, due);
    } else if (name == "kube-system") { // every cluster has it, so every leader comes here
      for (const auto& one : aggregated::built_in_versions())
        due.insert(one.first);
    }
  };
  out.plan = [defined](const cache& c, const std::string& name, const moment&) {
    return aggregated::plan({.name = name,
                             .defined = defined->all.contains(name),
                             .found = c.get(aggregated::services, "", name)});
  };
  return out;
}

} // namespace troupe::control
