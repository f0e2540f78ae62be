#include "actors/api/pipeline/service_families.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

using nlohmann::json;
using rules::member;
using rules::spec_path;
using rules::text_of;

constexpr const char* policy_key = "ipFamilyPolicy";

bool stays(const json& spec, const json& was, const char* key) {
  return member(spec, key) == member(was, key);
}

/// SingleStack alone gives the second family back; no other policy can.
void release_second(json& spec, const json& was, rules::field_errors& out) {
  const auto policy = text_of(spec, policy_key);
  for (const auto& [key, what] :
       {std::pair{"clusterIPs", "cluster IP"}, std::pair{"ipFamilies", "IP family"}}) {
    if (member(was, key).size() < 2)
      continue;
    if (policy == "SingleStack" && stays(spec, was, key))
      spec[key].erase(1);
    else if (policy != "SingleStack" && member(spec, key).size() == 1)
      out.invalid(spec_path / policy_key, policy,
                  std::string{"must be 'SingleStack' to release the secondary "} + what);
  }
}

void check_single(const json& spec, rules::field_errors& out) {
  for (const auto& [key, what] :
       {std::pair{"clusterIPs", "cluster IPs"}, std::pair{"ipFamilies", "IP families"}})
    if (member(spec, key).size() > 1)
      out.invalid(spec_path / policy_key, "SingleStack",
                  std::string{"must be 'RequireDualStack' or 'PreferDualStack' when multiple "}
                    + what + " are specified");
}

bool is_among(const std::vector<ip_family>& cluster, const json& name) {
  return std::ranges::any_of(cluster, [&](ip_family f) { return name == std::string{name_of(f)}; });
}

/// Those that are named, then those of further cluster IPs.
json families_asked(const json& spec, const std::vector<ip_family>& cluster,
                    rules::field_errors& out) {
  auto all = member(spec, "ipFamilies").empty() ? json::array() : spec["ipFamilies"];
  const auto& addresses = member(spec, "clusterIPs");
  for (auto i = all.size(); i < addresses.size() && addresses[i] != "None"; ++i) {
    const std::string name{name_of(family_of(addresses[i].get<std::string>()))};
    if (!is_among(cluster, name))
      out.invalid((spec_path / "clusterIPs")[i], addresses,
                  name + " is not configured on this cluster");
    all.push_back(name);
  }
  return all;
}

void check_configured(const json& families, const std::string& policy,
                      const std::vector<ip_family>& cluster, rules::field_errors& out) {
  if (policy == "RequireDualStack" && cluster.size() < 2)
    out.invalid(spec_path / policy_key, policy,
                "this cluster is not configured for dual-stack services");
  for (std::size_t i = 0; i < families.size(); ++i)
    if (!is_among(cluster, families[i]))
      out.invalid((spec_path / "ipFamilies")[i], families[i], "not configured on this cluster");
}

} // namespace

void keep_families(json& spec, const json& was) {
  auto keep = [&](const char* key) {
    if (const auto& now = member(spec, key); (now.empty() || now == "") && was.contains(key))
      spec[key] = was[key];
  };
  for (const char* key : {"clusterIP", "clusterIPs", policy_key})
    keep(key);
  // No address binds a headless one to its families. But released versions stored some that
  // require two and have one, and their manifests must still be accepted.
  if (text_of(spec, "clusterIP") != "None"
      || (text_of(spec, policy_key) == "RequireDualStack" && member(was, "ipFamilies").size() == 1
          && stays(spec, was, policy_key)))
    keep("ipFamilies");
  if (!stays(spec, was, "clusterIP") && stays(spec, was, "clusterIPs")) // a client that knows one
    spec["clusterIPs"] = json::array({spec["clusterIP"]});
}

bool settle_families(json& spec, const json& was, const std::vector<ip_family>& cluster,
                     rules::field_errors& out) {
  if (const auto first = text_of(spec, "clusterIP");
      !first.empty() && member(spec, "clusterIPs").empty())
    spec["clusterIPs"] = json::array({first});
  // Whatever ranges have come or gone since, and whatever an earlier version has let in.
  if (was.contains(policy_key) && stays(spec, was, policy_key) && stays(spec, was, "clusterIPs")
      && stays(spec, was, "ipFamilies"))
    return false;
  const bool by_hand = text_of(spec, "clusterIP") == "None" && member(spec, "selector").empty();
  if (text_of(spec, policy_key).empty())
    spec[policy_key] = was.contains(policy_key) ? text_of(was, policy_key)
                       : by_hand                ? "RequireDualStack"
                                                : "SingleStack";
  const auto policy = text_of(spec, policy_key);
  release_second(spec, was, out);
  if (policy == "SingleStack")
    check_single(spec, out);
  auto families = families_asked(spec, cluster, out);
  // Kubernetes refuses this, but it has worked in released versions.
  if (policy == "PreferDualStack" && families.size() == 2 && cluster.size() == 1 && !by_hand
      && member(spec, "clusterIPs").size() < 2 && is_among(cluster, families[0]))
    families.erase(1);
  if (out.empty() && !by_hand) // its user may list endpoints of any family
    check_configured(families, policy, cluster, out);
  if (!out.empty())
    return false;
  if (families.empty())
    families.push_back(std::string{name_of(cluster.front())});
  if (families.size() == 1 && policy != "SingleStack" && (by_hand || cluster.size() > 1))
    families.push_back(families[0] == "IPv4" ? "IPv6" : "IPv4");
  spec["ipFamilies"] = std::move(families);
  return true;
}

} // namespace troupe::pipeline
