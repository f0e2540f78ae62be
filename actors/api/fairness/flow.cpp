#include "actors/api/fairness/flow.hpp"

#include "actors/api/rules/checks.hpp"

#include <algorithm>

namespace troupe::fairness {
namespace {

using nlohmann::json;
using rules::member;
using rules::text_of;

constexpr std::string_view account_prefix = "system:serviceaccount:";
constexpr std::uint32_t largest_hand = 15; // that validation accepts; a stored one may be larger

std::vector<std::string> texts(const json& list) {
  std::vector<std::string> out;
  for (const auto& t : list)
    if (t.is_string())
      out.push_back(t.get<std::string>());
  return out;
}

bool has(const std::vector<std::string>& list, std::string_view text) {
  return std::any_of(list.begin(), list.end(),
                     [&](const std::string& t) { return t == "*" || t == text; });
}

subject read_subject(const json& s) {
  auto kind = text_of(s, "kind");
  if (kind == "Group")
    return {subject::kind::group, text_of(member(s, "group"), "name"), {}};
  if (kind == "ServiceAccount") {
    const auto& account = member(s, "serviceAccount");
    return {subject::kind::account, text_of(account, "name"), text_of(account, "namespace")};
  }
  return {subject::kind::user, text_of(member(s, "user"), "name"), {}};
}

flow_rule read_rule(const json& r) {
  flow_rule out;
  for (const auto& s : member(r, "subjects"))
    out.subjects.push_back(read_subject(s));
  for (const auto& x : member(r, "resourceRules"))
    out.resources.push_back({texts(member(x, "verbs")), texts(member(x, "apiGroups")),
                             texts(member(x, "resources")), texts(member(x, "namespaces")),
                             member(x, "clusterScope") == json(true)});
  for (const auto& x : member(r, "nonResourceRules"))
    out.paths.push_back({texts(member(x, "verbs")), texts(member(x, "nonResourceURLs"))});
  return out;
}

std::uint32_t number(const json& of, const char* key, std::uint32_t otherwise) {
  auto n = rules::number_of(of, key);
  return n && *n >= 0 ? static_cast<std::uint32_t>(*n) : otherwise;
}

/// FNV-1a: the same on every master.
void mix(std::uint64_t& hash, std::string_view text) {
  for (unsigned char c : text)
    hash = (hash ^ c) * 1099511628211ULL;
  hash = (hash ^ 0xff) * 1099511628211ULL;
}

} // namespace

bool subject::matches(const api::user& who) const {
  switch (what) {
  case kind::user: return name == "*" || name == who.name;
  case kind::group: return name == "*" || authz::in_group(who, name);
  case kind::account: break;
  }
  std::string_view rest{who.name};
  if (!rest.starts_with(account_prefix))
    return false;
  rest.remove_prefix(account_prefix.size());
  auto colon = rest.find(':');
  return colon != rest.npos && rest.substr(0, colon) == ns
         && (name == "*" || rest.substr(colon + 1) == name);
}

bool resource_rule::matches(const authz::attributes& a) const {
  if (!a.resource || !has(verbs, a.verb) || !has(groups, a.group)
      || !has(resources, a.subresource.empty() ? a.plural : a.full_resource()))
    return false;
  return a.ns.empty() ? cluster_scope : has(namespaces, a.ns);
}

bool path_rule::matches(const authz::attributes& a) const {
  if (a.resource || !has(verbs, a.verb))
    return false;
  return std::any_of(urls.begin(), urls.end(), [&](const std::string& url) {
    if (url.ends_with('*'))
      return std::string_view{a.path}.starts_with(std::string_view{url}.substr(0, url.size() - 1));
    return url == a.path;
  });
}

bool flow_rule::matches(const authz::attributes& a) const {
  if (std::none_of(subjects.begin(), subjects.end(),
                   [&](const subject& s) { return s.matches(a.who); }))
    return false;
  auto matches = [&](const auto& r) { return r.matches(a); };
  return a.resource ? std::any_of(resources.begin(), resources.end(), matches)
                    : std::any_of(paths.begin(), paths.end(), matches);
}

bool flow_schema::matches(const authz::attributes& a) const {
  return std::any_of(rules.begin(), rules.end(), [&](const flow_rule& r) { return r.matches(a); });
}

std::uint64_t flow_schema::flow_of(const authz::attributes& a) const {
  std::uint64_t hash = 14695981039346656037ULL;
  mix(hash, name);
  if (by == tell_apart::user)
    mix(hash, a.who.name);
  if (by == tell_apart::ns)
    mix(hash, a.ns);
  return hash;
}

flow_schema read_schema(const json& object) {
  flow_schema out;
  const auto& spec = member(object, "spec");
  out.name = text_of(member(object, "metadata"), "name");
  out.uid = text_of(member(object, "metadata"), "uid");
  out.level = text_of(member(spec, "priorityLevelConfiguration"), "name");
  out.precedence = rules::number_of(spec, "matchingPrecedence").value_or(1000);
  auto by = text_of(member(spec, "distinguisherMethod"), "type");
  if (by == "ByUser")
    out.by = flow_schema::tell_apart::user;
  if (by == "ByNamespace")
    out.by = flow_schema::tell_apart::ns;
  for (const auto& r : member(spec, "rules"))
    out.rules.push_back(read_rule(r));
  return out;
}

priority_level read_level(const json& object) {
  priority_level out;
  const auto& spec = member(object, "spec");
  out.name = text_of(member(object, "metadata"), "name");
  out.uid = text_of(member(object, "metadata"), "uid");
  out.exempt = text_of(spec, "type") == "Exempt";
  const auto& body = member(spec, out.exempt ? "exempt" : "limited");
  out.shares = number(body, "nominalConcurrencyShares", out.exempt ? 0 : 30);
  out.lendable = std::min(100U, number(body, "lendablePercent", 0));
  out.borrows_limited = member(body, "borrowingLimitPercent").is_number();
  out.borrowing = number(body, "borrowingLimitPercent", 0);
  const auto& response = member(body, "limitResponse");
  out.queues_requests = text_of(response, "type") == "Queue";
  const auto& queuing = member(response, "queuing");
  out.queues = std::max(1U, number(queuing, "queues", 64));
  out.hand = std::clamp(number(queuing, "handSize", 8), 1U, std::min(out.queues, largest_hand));
  out.queue_length = std::max(1U, number(queuing, "queueLengthLimit", 50));
  return out;
}

} // namespace troupe::fairness
