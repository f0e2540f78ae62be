#include "actors/api/aggregation/condition.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/rules/checks.hpp"

#include <algorithm>

namespace troupe::aggregation {

bool is_remote(const nlohmann::json& spec) {
  auto group = rules::text_of(spec, "group");
  auto version = rules::text_of(spec, "version");
  auto built_in = [&](const schema::resource* r) {
    return r->group == group && r->version == version;
  };
  return spec.contains("service") && !group.empty()
         && std::ranges::none_of(schema::built_in()->resources(), built_in);
}

availability without_route(const failure& why) {
  switch (why.reason) {
  case reason::not_found: return {false, "ServiceNotFound", why.message};
  case reason::invalid: return {false, "ServicePortError", why.message};
  default: return {false, "MissingEndpoints", why.message};
  }
}

std::optional<api::request> status_write(const store::record& service, const availability& now,
                                         instant at) {
  const auto object = pipeline::read_tree(service.value);
  nlohmann::json patch{{"status", rules::member(object, "status")}};
  pipeline::set_condition(patch,
                          {{"type", "Available"},
                           {"status", now.holds ? "True" : "False"},
                           {"reason", now.reason},
                           {"message", now.message}},
                          at);
  if (now.reason.empty() || patch["status"] == rules::member(object, "status"))
    return std::nullopt;
  patch["metadata"]["resourceVersion"] = to_string(service.modified);
  api::request out;
  out.verb = api::verb::patch;
  out.group = "apiregistration.k8s.io";
  out.version = "v1";
  out.resource = "apiservices";
  out.subresource = "status";
  out.name = rules::text_of(rules::member(object, "metadata"), "name");
  out.body = patch.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  out.from = authz::internal_user("aggregator");
  return out;
}

} // namespace troupe::aggregation
