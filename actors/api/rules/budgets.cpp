// ResourceQuotas and LimitRanges: what they may limit.
#include "actors/api/rules/defaults.hpp"
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "config/api/quantity.hpp"

#include <algorithm>
#include <array>

namespace troupe::rules {
namespace {

using texts = std::span<const std::string_view>;

constexpr std::array<std::string_view, 22> quota_names{"cpu",
                                                       "memory",
                                                       "ephemeral-storage",
                                                       "requests.cpu",
                                                       "requests.memory",
                                                       "requests.storage",
                                                       "requests.ephemeral-storage",
                                                       "limits.cpu",
                                                       "limits.memory",
                                                       "limits.ephemeral-storage",
                                                       "pods",
                                                       "resourcequotas",
                                                       "services",
                                                       "replicationcontrollers",
                                                       "secrets",
                                                       "persistentvolumeclaims",
                                                       "configmaps",
                                                       "services.nodeports",
                                                       "services.loadbalancers",
                                                       "count/pods",
                                                       "count/services",
                                                       "count/persistentvolumeclaims"};
constexpr std::array<std::string_view, 6> quota_scopes{"BestEffort",    "CrossNamespacePodAffinity",
                                                       "NotBestEffort", "NotTerminating",
                                                       "PriorityClass", "Terminating"};
/// What pods use; the only thing that scopes tell apart.
constexpr std::array<std::string_view, 10> of_pods{
  "cpu",          "memory",          "ephemeral-storage",
  "requests.cpu", "requests.memory", "requests.ephemeral-storage",
  "limits.cpu",   "limits.memory",   "limits.ephemeral-storage",
  "pods"};

bool among(texts list, std::string_view text) {
  return std::find(list.begin(), list.end(), text) != list.end();
}

/// Objects are counted in whole numbers.
bool counted(std::string_view name) {
  return name == "pods" || name.starts_with("count/")
         || (among(quota_names, name) && !among(of_pods, name) && name != "requests.storage");
}

void check_amount(const std::string& name, const json& value, bool whole, const field_path& at,
                  field_errors& out) {
  if (auto why = qualified_name(name); !why.empty())
    out.invalid(at, name, why);
  else if (name.find('/') == name.npos && !name.starts_with("hugepages-")
           && !name.starts_with("requests.hugepages-") && !among(quota_names, name))
    out.invalid(at, name, "must be a standard resource for quota");
  auto q = value.is_string() ? api::quantity::parse(value.get_ref<const std::string&>())
                             : result<api::quantity>{failure{}};
  if (!q)
    return;
  if (q->negative())
    out.invalid(at, value, "must be greater than or equal to 0");
  else if (whole && !q->whole())
    out.invalid(at, value, "must be an integer");
}

void check_scope(const std::string& scope, const json& hard, const field_path& at,
                 const json& value, field_errors& out) {
  if (!among(quota_scopes, scope)) {
    out.invalid(at, value, "unsupported scope");
    return;
  }
  if (!hard.is_object())
    return;
  for (const auto& [name, amount] : hard.items()) {
    auto fits = scope == "BestEffort" ? name == "pods"
                                      : among(of_pods, name) || name.starts_with("hugepages-")
                                          || name.starts_with("requests.") || name == "count/pods";
    if (!fits)
      out.invalid(at, value, "unsupported scope applied to resource");
  }
}

void check_scopes(const json& spec, field_errors& out) {
  const auto& list = member(spec, "scopes");
  auto at = spec_path / "scopes";
  auto has = [&](const char* s) {
    return std::find(list.begin(), list.end(), json(s)) != list.end();
  };
  for (const auto& s : list)
    check_scope(s.get<std::string>(), member(spec, "hard"), at, list, out);
  if ((has("BestEffort") && has("NotBestEffort")) || (has("Terminating") && has("NotTerminating")))
    out.invalid(at, list, "conflicting scopes");
  const auto& selector = member(member(spec, "scopeSelector"), "matchExpressions");
  auto where = spec_path / "scopeSelector" / "matchExpressions";
  for (const auto& e : selector) {
    auto scope = text_of(e, "scopeName");
    auto op = text_of(e, "operator");
    check_scope(scope, member(spec, "hard"), where / "scopeName", scope, out);
    if (among(quota_scopes, scope) && scope != "PriorityClass" && op != "Exists")
      out.invalid(where / "operator", op,
                  "must be 'Exist' when scope is any of ResourceQuotaScopeTerminating, "
                  "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
                  "ResourceQuotaScopeNotBestEffort or "
                  "ResourceQuotaScopeCrossNamespacePodAffinity");
    auto values = !member(e, "values").empty();
    if ((op == "In" || op == "NotIn") && !values)
      out.required(where / "values",
                   "must be at least one value when `operator` is 'In' or 'NotIn' for scope "
                   "selector");
    else if ((op == "Exists" || op == "DoesNotExist") && values)
      out.invalid(
        where / "values", member(e, "values"),
        "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
    else if (op != "In" && op != "NotIn" && op != "Exists" && op != "DoesNotExist")
      out.invalid(where / "operator", op, "not a valid selector operator");
  }
}

std::optional<api::quantity> amount(const json& map, const std::string& name) {
  auto text = text_of(map, name);
  auto q = api::quantity::parse(text);
  return q ? std::optional{*q} : std::nullopt;
}

/// `lower` is not above `upper`, where both name the resource.
void check_order(const json& item, const char* lower, const char* upper, const char* what,
                 const char* where, const field_path& at, field_errors& out) {
  const auto& low = member(item, lower);
  if (!low.is_object())
    return;
  for (const auto& [name, value] : low.items()) {
    auto a = amount(low, name);
    auto b = amount(member(item, upper), name);
    if (a && b && *a > *b)
      out.invalid((at / where).key(name), member(item, where).value(name, ""),
                  std::string{what} + " value " + a->text() + " is greater than "
                    + (std::string_view{upper} == "max" ? "max" : "default limit") + " value "
                    + b->text());
  }
}

void check_limit(const json& item, const field_path& at, field_errors& out) {
  auto type = text_of(item, "type");
  if (type.empty())
    return out.required(at / "type");
  if (type == "Pod")
    for (const char* key : {"default", "defaultRequest"})
      if (!member(item, key).empty())
        out.forbidden(at / key, "may not be specified when `type` is 'Pod'");
  if (type == "PersistentVolumeClaim" && !member(member(item, "min"), "storage").is_string()
      && !member(member(item, "max"), "storage").is_string())
    out.required(at / "limits", "either minimum or maximum storage value is required, but neither "
                                "was provided");
  for (const char* key : {"max", "min", "default", "defaultRequest", "maxLimitRequestRatio"})
    check_amounts(member(item, key), at / key, out);
  check_order(item, "min", "max", "min", "min", at, out);
  check_order(item, "min", "defaultRequest", "min", "defaultRequest", at, out);
  check_order(item, "defaultRequest", "max", "default request", "defaultRequest", at, out);
  check_order(item, "defaultRequest", "default", "default request", "defaultRequest", at, out);
  check_order(item, "default", "max", "default", "default", at, out);
  if (const auto& ratio = member(item, "maxLimitRequestRatio"); ratio.is_object())
    for (const auto& [name, value] : ratio.items())
      if (auto q = amount(ratio, name); q && *q < api::quantity::of(1))
        out.invalid((at / "maxLimitRequestRatio").key(name), value,
                    "ratio " + q->text() + " is less than 1");
}

/// What `to` lacks of `from`.
void take_over(json& to, const json& from) {
  if (!from.is_object())
    return;
  for (const auto& [name, value] : from.items())
    if (!to.contains(name))
      to[name] = value;
}

} // namespace

void check_quota(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  if (const auto& hard = member(spec, "hard"); hard.is_object())
    for (const auto& [name, value] : hard.items())
      check_amount(name, value, counted(name), (spec_path / "hard").key(name), out);
  check_scopes(spec, out);
  if (!old)
    return;
  for (const char* key : {"scopes", "scopeSelector"})
    check_same(spec, member(*old, "spec"), key, spec_path, out);
}

void check_limit_range(const json& tree, const json*, field_errors& out) {
  const auto& limits = member(member(tree, "spec"), "limits");
  std::vector<std::string> types;
  for (std::size_t i = 0; i < limits.size(); ++i) {
    auto at = (spec_path / "limits")[i];
    check_limit(limits[i], at, out);
    auto type = text_of(limits[i], "type");
    if (std::find(types.begin(), types.end(), type) != types.end())
      out.duplicate(at / "type", type);
    types.push_back(type);
  }
}

void default_limit_range(json& tree) {
  if (!tree.contains("spec"))
    return;
  auto limits = tree["spec"].find("limits");
  if (limits == tree["spec"].end() || !limits->is_array())
    return;
  for (auto& item : *limits) {
    if (text_of(item, "type") != "Container")
      continue;
    auto limit = item.value("default", json::object());
    take_over(limit, member(item, "max"));
    auto request = item.value("defaultRequest", json::object());
    take_over(request, limit);
    take_over(request, member(item, "min"));
    if (!limit.empty())
      item["default"] = std::move(limit);
    if (!request.empty())
      item["defaultRequest"] = std::move(request);
  }
}

} // namespace troupe::rules
