#include "actors/api/rules/pod_running.hpp"

#include "actors/api/rules/names.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace troupe::rules {
namespace {

constexpr std::string_view pages_prefix = "hugepages-";

std::optional<api::quantity> amount_in(const json& holder, const char* side,
                                       std::string_view name) {
  auto text = text_of(member(member(holder, "resources"), side), name);
  auto q = text.empty() ? result<api::quantity>{failure{}} : api::quantity::parse(text);
  return q ? std::optional{*q} : std::nullopt;
}

void require_one_of(const json& tree, const char* key, std::array<std::string_view, 2> supported,
                    const field_path& at, field_errors& out) {
  if (text_of(tree, key).empty())
    out.required(at / key);
  else
    check_one_of(tree, key, supported, at, out);
}

void check_restart_rules(const json& container, const field_path& at, field_errors& out) {
  constexpr std::size_t most_restart_rules = 20;
  constexpr std::size_t most_exit_codes = 255;
  constexpr std::array<std::string_view, 3> restarts{"Always", "Never", "OnFailure"};
  check_one_of(container, "restartPolicy", restarts, at, out);
  const auto& list = member(container, "restartPolicyRules");
  if (!list.empty() && !container.contains("restartPolicy"))
    out.required(at / "restartPolicy", "must specify restartPolicy when restart rules are used");
  if (list.size() > most_restart_rules)
    out.too_many(at / "restartPolicyRules", list.size(), most_restart_rules);
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "restartPolicyRules")[i];
    require_one_of(list[i], "action", {"Restart", "RestartAllContainers"}, here, out);
    const auto& codes = member(list[i], "exitCodes");
    if (codes.is_null())
      out.required(here / "exitCodes", "must be specified");
    else
      require_one_of(codes, "operator", {"In", "NotIn"}, here / "exitCodes", out);
    if (auto size = member(codes, "values").size(); size > most_exit_codes)
      out.too_many(here / "exitCodes" / "values", size, most_exit_codes);
  }
}

void check_resize_policy(const json& spec, const json& container, const field_path& at,
                         field_errors& out) {
  const auto& list = member(container, "resizePolicy");
  std::set<std::string> names;
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "resizePolicy")[i];
    require_one_of(list[i], "resourceName", {"cpu", "memory"}, here, out);
    require_one_of(list[i], "restartPolicy", {"NotRequired", "RestartContainer"}, here, out);
    if (auto name = text_of(list[i], "resourceName"); !names.insert(name).second)
      out.duplicate(here, name);
    if (text_of(list[i], "restartPolicy") == "RestartContainer"
        && text_of(spec, "restartPolicy") == "Never")
      out.invalid(here / "restartPolicy", "RestartContainer",
                  "must be 'NotRequired' when `restartPolicy` is 'Never'");
  }
}

/// Of a container or a pod. Every limit has its request by now.
void check_huge_pages(const json& holder, const field_path& at, field_errors& out) {
  const auto& requests = member(member(holder, "resources"), "requests");
  for (const auto& [name, amount] : requests.items()) {
    if (!name.starts_with(pages_prefix))
      continue;
    auto limit = amount_in(holder, "limits", name);
    auto page = api::quantity::parse(name.substr(pages_prefix.size()));
    if (!limit)
      out.required(at / "resources" / "limits",
                   "Limit must be set for non overcommitable resources");
    else if (amount_in(holder, "requests", name) != limit)
      out.invalid(at / "resources" / "requests", amount,
                  "must be equal to " + name + " limit of " + limit->text());
    else if (!page || page->units() <= 0 || limit->units() % page->units() != 0)
      out.invalid((at / "resources" / "limits").key(name), amount,
                  limit->text() + " is not positive integer multiple of " + name);
    if (!requests.contains("cpu") && !requests.contains("memory"))
      out.forbidden(at / "resources", "HugePages require cpu or memory");
  }
}

void check_within_pod(const json& spec, const json& container, const field_path& at,
                      field_errors& out) {
  for (const auto& [name, amount] : member(member(spec, "resources"), "limits").items()) {
    auto own = amount_in(container, "limits", name);
    if (auto most = amount_in(spec, "limits", name); own && most && *own > *most)
      out.invalid((at / "resources" / "limits").key(name), own->text(),
                  "must be less than or equal to pod limits of " + most->text());
  }
}

void check_whole_pod(const json& spec, field_errors& out) {
  constexpr std::array<std::string_view, 3> supported{"cpu", pages_prefix, "memory"};
  const auto& resources = member(spec, "resources");
  auto at = spec_path / "resources";
  check_huge_pages(spec, spec_path, out);
  for (const auto& [name, amount] : member(resources, "requests").items()) {
    auto asked = amount_in(spec, "requests", name);
    if (name != "cpu" && name != "memory" && !name.starts_with(pages_prefix))
      out.not_supported((at / "requests").key(name), name, supported);
    if (auto most = amount_in(spec, "limits", name); most && asked > most)
      out.invalid(at / "requests", amount,
                  "must be less than or equal to " + name + " limit of " + most->text());
    if (auto least = needed(spec, name); least && asked < least)
      out.invalid((at / "requests").key(name), amount,
                  "must be greater than or equal to aggregate container requests of "
                    + least->text());
  }
}

} // namespace

std::optional<api::quantity> needed(const json& spec, const std::string& name) {
  auto any = false;
  auto amount = [&](const json& container) {
    auto q = amount_in(container, "requests", name);
    any = any || q;
    return q.value_or(api::quantity{});
  };
  api::quantity staying;
  api::quantity starting;
  for (const auto& container : member(spec, "initContainers")) {
    auto own = amount(container);
    starting = std::max(starting, staying + own);
    if (text_of(container, "restartPolicy") == "Always")
      staying += own;
  }
  auto running = staying;
  for (const auto& container : member(spec, "containers"))
    running += amount(container);
  return any ? std::optional{std::max(running, starting)} : std::nullopt;
}

void check_runnable(const json& spec, field_errors& out) {
  for (const char* list : {"containers", "initContainers"}) {
    const auto& containers = member(spec, list);
    for (std::size_t i = 0; i < containers.size(); ++i) {
      auto at = (spec_path / list)[i];
      check_restart_rules(containers[i], at, out);
      check_resize_policy(spec, containers[i], at, out);
      check_huge_pages(containers[i], at, out);
      check_within_pod(spec, containers[i], at, out);
    }
  }
  if (spec.contains("resources"))
    check_whole_pod(spec, out);
  check_form(spec, "hostnameOverride", dns_subdomain, spec_path, out);
  if (member(spec, "hostUsers") == json(false))
    for (const char* shared : {"hostNetwork", "hostPID", "hostIPC"})
      if (member(spec, shared) == json(true))
        out.forbidden(spec_path / shared, "when `hostUsers` is false");
  const auto& volumes = member(spec, "volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i)
    if (volumes[i].contains("image") && text_of(volumes[i]["image"], "reference").empty())
      out.required((spec_path / "volumes")[i] / "image" / "reference");
}

} // namespace troupe::rules
