#include "actors/controllers/aggregated/local.hpp"

#include "config/api/peek.hpp"
#include "config/schema/schema.hpp"

#include <nlohmann/json.hpp>

namespace troupe::aggregated {
namespace {

constexpr auto managed_label = "kube-aggregator.kubernetes.io/automanaged";

control::create local_service(const std::string& name, priorities rank, const char* managed) {
  auto dot = name.find('.');
  const nlohmann::json body{{"apiVersion", "apiregistration.k8s.io/v1"},
                            {"kind", "APIService"},
                            {"metadata", {{"name", name}, {"labels", {{managed_label, managed}}}}},
                            {"spec",
                             {{"group", name.substr(dot + 1)},
                              {"version", name.substr(0, dot)},
                              {"groupPriorityMinimum", rank.group},
                              {"versionPriority", rank.version}}}};
  return {.of = services, .ns = {}, .name = name, .body = body.dump()};
}

} // namespace

std::string service_name(std::string_view group, std::string_view version) {
  return std::string{version}.append(".").append(group);
}

const std::map<std::string, priorities>& built_in_versions() {
  static const auto all = [] {
    constexpr priorities first{18'000, 15};
    std::map<std::string, priorities> out;
    auto next = first;
    std::string_view group;
    for (const auto* r : schema::built_in()->resources()) {
      if (std::exchange(group, r->group) != r->group)
        next = {next.group - 100, first.version};
      if (out.emplace(service_name(r->group, r->version), next).second)
        --next.version;
    }
    return out;
  }();
  return all;
}

bool is_remote(const api::object& service) {
  return api::peek_raw(*service.body, {"spec", "service"})
         && !built_in_versions().contains(service.meta.name);
}

control::actions plan(const observed& o) {
  auto built_in = built_in_versions().find(o.name);
  auto lasting = built_in != built_in_versions().end();
  if (!o.found && lasting)
    return {local_service(o.name, built_in->second, "onstart")};
  if (!o.found && o.defined)
    return {local_service(o.name, {}, "true")};
  if (!o.found || lasting || o.defined || o.found->meta.deleted || is_remote(*o.found))
    return {};
  const auto& labels = o.found->meta.labels;
  auto managed = labels.find(managed_label);
  if (managed == labels.end() || (managed->second != "true" && managed->second != "onstart"))
    return {};
  return {control::remove{.at = control::exactly(services, o.found->meta)}};
}

} // namespace troupe::aggregated
