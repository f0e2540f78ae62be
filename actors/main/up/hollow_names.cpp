#include "actors/main/up/hollow_names.hpp"

#include <nlohmann/json.hpp>

namespace troupe::up {

bool has_hollow_nodes(const settings::node& of) {
  return of.hollow > 0 && of.runtime == settings::runtime_kind::simulated;
}

std::string hollow_name(const std::string& node, std::uint32_t number) {
  return node + "-" + std::to_string(number);
}

hollow_grant grant_for(const settings::node& of) {
  using nlohmann::json;
  const std::string node_user = "system:node:";
  auto name = "troupe:hollow:" + of.name + ":" + std::to_string(of.hollow);
  auto users = json::array();
  for (std::uint32_t i = 0; i < of.hollow; ++i)
    users.push_back(node_user + hollow_name(of.name, i));
  auto rule = [](const char* resource, json names) {
    return json{{"apiGroups", {""}},
                {"verbs", {"impersonate"}},
                {"resources", {resource}},
                {"resourceNames", std::move(names)}};
  };
  auto named = [](const char* kind, const std::string& called) {
    return json{{"apiGroup", "rbac.authorization.k8s.io"}, {"kind", kind}, {"name", called}};
  };
  const json role{{"metadata", {{"name", name}}},
                  {"rules", {rule("groups", {"system:nodes"}), rule("users", std::move(users))}}};
  const json binding{{"metadata", {{"name", name}}},
                     {"roleRef", named("ClusterRole", name)},
                     {"subjects", json::array({named("User", node_user + of.name)})}};
  return {role.dump(), binding.dump()};
}

} // namespace troupe::up
