// FlowSchemas and priority levels: who shares the server with whom.
#include "actors/api/rules/kinds.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace troupe::rules {
namespace {

constexpr std::array<std::string_view, 9> all_verbs{
  "create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"};
constexpr std::int64_t most_queues = 10'000'000;
constexpr int most_hand_bits = 60; // a hand is dealt from the bits of one hash

void need(const json& of, const char* key, std::string_view why, const field_path& at,
          field_errors& out) {
  const auto& value = member(of, key);
  if (value.empty() || value == json(""))
    out.required(at / key, why);
}

void check_subject(const json& subject, const field_path& at, field_errors& out) {
  constexpr std::array<std::string_view, 3> kinds{"Group", "ServiceAccount", "User"};
  check_one_of(subject, "kind", kinds, at, out);
  for (auto [kind, key] :
       {std::pair{"User", "user"}, {"Group", "group"}, {"ServiceAccount", "serviceAccount"}}) {
    auto its = text_of(subject, "kind") == kind;
    const auto& about = member(subject, key);
    if (its && !about.is_object())
      out.required(at / key, std::string{key} + " is required when subject kind is '" + kind + "'");
    else if (!its && about.is_object())
      out.forbidden(at / key,
                    std::string{key} + " is forbidden when subject kind is not '" + kind + "'");
    else if (its)
      need(about, "name", {}, at / key, out);
  }
}

void check_schema_verbs(const json& rule, const field_path& at, field_errors& out) {
  need(rule, "verbs", "verbs must contain at least one value", at, out);
  const auto& verbs = member(rule, "verbs");
  auto all = std::find(verbs.begin(), verbs.end(), json("*")) != verbs.end();
  if (all && verbs.size() > 1)
    out.invalid(at / "verbs", verbs, "if '*' is present, must not specify other verbs");
  for (const auto& verb : verbs)
    if (!all
        && std::find(all_verbs.begin(), all_verbs.end(), verb.get<std::string>())
             == all_verbs.end())
      return out.not_supported(at / "verbs", verbs, all_verbs);
}

void check_schema_rule(const json& rule, const field_path& at, field_errors& out) {
  need(rule, "subjects", "subjects must contain at least one value", at, out);
  const auto& subjects = member(rule, "subjects");
  for (std::size_t i = 0; i < subjects.size(); ++i)
    check_subject(subjects[i], (at / "subjects")[i], out);
  const auto& resources = member(rule, "resourceRules");
  const auto& paths = member(rule, "nonResourceRules");
  if (resources.empty() && paths.empty())
    out.required(at, "at least one of resourceRules and nonResourceRules has to be non-empty");
  for (std::size_t i = 0; i < resources.size(); ++i) {
    auto here = (at / "resourceRules")[i];
    check_schema_verbs(resources[i], here, out);
    need(resources[i], "apiGroups", "resource rules must supply at least one api group", here, out);
    need(resources[i], "resources", "resource rules must supply at least one resource", here, out);
    if (member(resources[i], "clusterScope") != json(true))
      need(resources[i], "namespaces",
           "resource rules that are not cluster scoped must supply at least one namespace", here,
           out);
  }
  for (std::size_t i = 0; i < paths.size(); ++i) {
    auto here = (at / "nonResourceRules")[i];
    check_schema_verbs(paths[i], here, out);
    need(paths[i], "nonResourceURLs", "nonResourceURLs must contain at least one value", here, out);
  }
}

void check_queues(const json& queues, const field_path& at, field_errors& out) {
  for (const char* key : {"queues", "queueLengthLimit", "handSize"})
    if (auto n = number_of(queues, key); n && *n <= 0)
      out.invalid(at / key, *n, "must be positive");
  auto hand = number_of(queues, "handSize").value_or(1);
  auto all = number_of(queues, "queues").value_or(0);
  if (all <= 0)
    return;
  if (all > most_queues)
    out.invalid(at / "queues", all, "must not be greater than " + std::to_string(most_queues));
  if (hand > all)
    out.invalid(at / "handSize", hand,
                "should not be greater than queues (" + std::to_string(all) + ")");
  else if (std::log2(all) * static_cast<double>(hand) > most_hand_bits)
    out.invalid(at / "handSize", hand,
                "required entropy bits of deckSize " + std::to_string(all) + " and handSize "
                  + std::to_string(hand) + " should not be greater than "
                  + std::to_string(most_hand_bits));
}

/// Of a limited level and of an exempt one.
void check_shares(const json& of, const field_path& at, field_errors& out) {
  if (auto n = number_of(of, "nominalConcurrencyShares"); n && *n < 0)
    out.invalid(at / "nominalConcurrencyShares", *n, "must be a non-negative integer");
  if (auto n = number_of(of, "lendablePercent"); n && (*n < 0 || *n > 100))
    out.invalid(at / "lendablePercent", *n, "must be between 0 and 100, inclusive");
}

void check_limited(const json& limited, const field_path& at, field_errors& out) {
  check_shares(limited, at, out);
  if (auto n = number_of(limited, "borrowingLimitPercent"); n && *n < 0)
    out.invalid(at / "borrowingLimitPercent", *n, "if specified, must be a non-negative integer");
  const auto& response = member(limited, "limitResponse");
  auto here = at / "limitResponse";
  constexpr std::array<std::string_view, 2> responses{"Queue", "Reject"};
  check_one_of(response, "type", responses, here, out);
  const auto& queues = member(response, "queuing");
  if (text_of(response, "type") == "Reject" && queues.is_object())
    out.forbidden(here / "queuing", "must be nil if limited.limitResponse.type is not Limited");
  else if (text_of(response, "type") == "Queue" && !queues.is_object())
    out.required(here / "queuing", "must not be empty if limited.limitResponse.type is Limited");
  else if (queues.is_object())
    check_queues(queues, here / "queuing", out);
}

} // namespace

void check_flow_schema(const json& tree, const json*, field_errors& out) {
  const auto& spec = member(tree, "spec");
  auto at = spec_path / "matchingPrecedence";
  auto precedence = number_of(spec, "matchingPrecedence").value_or(0);
  if (precedence <= 0)
    out.invalid(at, precedence, "must be a positive value");
  else if (precedence > 10000)
    out.invalid(at, precedence, "must not be greater than 10000");
  else if (precedence == 1 && text_of(member(tree, "metadata"), "name") != "exempt")
    out.invalid(at, precedence, "only the schema named 'exempt' may have matchingPrecedence 1");
  constexpr std::array<std::string_view, 2> methods{"ByNamespace", "ByUser"};
  check_one_of(member(spec, "distinguisherMethod"), "type", methods,
               spec_path / "distinguisherMethod", out);
  need(member(spec, "priorityLevelConfiguration"), "name", "must reference a priority level",
       spec_path / "priorityLevelConfiguration", out);
  const auto& rules = member(spec, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i)
    check_schema_rule(rules[i], (spec_path / "rules")[i], out);
}

void check_priority_level(const json& tree, const json*, field_errors& out) {
  constexpr std::array<std::string_view, 2> types{"Exempt", "Limited"};
  const auto& spec = member(tree, "spec");
  auto type = text_of(spec, "type");
  check_one_of(spec, "type", types, spec_path, out);
  const auto& limited = member(spec, "limited");
  if (type == "Limited" && !limited.is_object())
    out.required(spec_path / "limited", "must not be empty when type is Limited");
  else if (type == "Exempt" && limited.is_object())
    out.forbidden(spec_path / "limited", "must be nil if the type is not Limited");
  else if (type == "Limited")
    check_limited(limited, spec_path / "limited", out);
  check_shares(member(spec, "exempt"), spec_path / "exempt", out);
}

} // namespace troupe::rules
